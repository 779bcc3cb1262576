#pragma once

#include <string_view>

namespace shardsim {

/// The short hash of the git commit of this build; empty if unknown. See cmake/commit.cmake.
std::string_view commit();

}  // namespace shardsim
