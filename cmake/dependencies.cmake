# Finds the build dependencies, which come from system packages (cmake/packages.txt).
include(cmake/linked_libraries.cmake)

# Header-only libraries that users of shardsim::shardsim do not link.
find_package(nlohmann_json 3.11 QUIET)
shardsim_needs(nlohmann_json_FOUND "nlohmann_json 3.11" nlohmann-json3-dev)
find_package(CLI11 2.1 QUIET)
shardsim_needs(CLI11_FOUND "CLI11 2.1" libcli11-dev)
if(shardsim_missing)
  list(JOIN shardsim_missing ", " shardsim_missing)
  message(FATAL_ERROR "shardsim needs ${shardsim_missing}")
endif()

# A fmt library that was built with libstdc++ does not link with libc++. Its header-only form does, but
# takes seconds longer to compile in each unit.
include(CheckCXXSourceCompiles)
set(CMAKE_REQUIRED_LIBRARIES fmt::fmt)
check_cxx_source_compiles([[
  #include <fmt/format.h>
  int main() { return fmt::format("{}", 1).empty(); }]] SHARDSIM_FMT_LINKS)
unset(CMAKE_REQUIRED_LIBRARIES)
set(fmt_target fmt::fmt)
if(NOT SHARDSIM_FMT_LINKS)
  set(fmt_target fmt::fmt-header-only)
endif()
