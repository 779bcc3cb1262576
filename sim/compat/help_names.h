#pragma once

#include "sim/engine/alias.h"
#include "sim/tools/help/gallery.h"
#include "sim/tools/help/settings.h"

// Released names of sim/tools/help; see cmake/moved_headers.cmake.

namespace shardsim {

inline constexpr auto& reference_of SHARDSIM_ALIAS_OF(reference_result);
inline constexpr auto& dotted SHARDSIM_ALIAS_OF(dotted_setting_name);
inline constexpr auto& gallery_rows SHARDSIM_ALIAS_OF(published_value_rows);

}  // namespace shardsim
