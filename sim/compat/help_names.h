#pragma once

#include "sim/tools/help/gallery.h"
#include "sim/tools/help/settings.h"

// Released names of sim/tools/help; see cmake/moved_headers.cmake.

namespace shardsim {

inline constexpr auto& reference_of = reference_result;
inline constexpr auto& dotted = dotted_setting_name;
inline constexpr auto& gallery_rows = published_value_rows;

}  // namespace shardsim
