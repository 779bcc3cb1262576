# Finds the build dependencies, which come from system packages (cmake/packages.txt).
include(cmake/linked_libraries.cmake)

# Header-only libraries that users of shardsim::shardsim do not link.
find_package(nlohmann_json 3.11 QUIET)
shardsim_needs(nlohmann_json_FOUND "nlohmann_json 3.11" nlohmann-json3-dev)
find_package(CLI11 2.1 QUIET)
shardsim_needs(CLI11_FOUND "CLI11 2.1" libcli11-dev)

# Only the needed files and folders are exposed: all of /usr/include would hide the headers of another
# toolchain.
set(linked_headers ${PROJECT_BINARY_DIR}/linked_headers)
add_library(shardsim::linked_headers INTERFACE IMPORTED)
set_target_properties(shardsim::linked_headers PROPERTIES INTERFACE_INCLUDE_DIRECTORIES ${linked_headers})
# shardsim_link_header(HEADER EXPOSED LIBRARY PACKAGE): EXPOSED is the header or its folder.
macro(shardsim_link_header header exposed library package)
  string(MAKE_C_IDENTIFIER SHARDSIM_DIR_OF_${header} folder)
  find_path(${folder} ${header})
  shardsim_needs(${folder} "${library}" ${package})
  if(${folder})
    get_filename_component(parent ${linked_headers}/${exposed} DIRECTORY)
    file(MAKE_DIRECTORY ${parent})
    file(CREATE_LINK ${${folder}}/${exposed} ${linked_headers}/${exposed} SYMBOLIC)
  endif()
endmacro()
shardsim_link_header(websocketpp/common/md5.hpp websocketpp/common/md5.hpp "WebSocket++" libwebsocketpp-dev)
shardsim_link_header(utf8cpp/utf8.h utf8cpp "utfcpp 3.2" libutfcpp-dev)
shardsim_link_header(fast_float/fast_float.h fast_float "fast_float 3.9" libfast-float-dev)
shardsim_link_header(pg_query.h pg_query.h "libpg_query 15" libpg-query-dev)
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
