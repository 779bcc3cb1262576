cmake_minimum_required(VERSION 4.4)

file(STRINGS sim/scenario/version.h version REGEX "kVersion = ")
string(REGEX MATCH "[0-9.]+" version "${version}")
project(
  shardsim
  VERSION ${version}
  DESCRIPTION "Discrete-event simulator of sharded clusters"
  LANGUAGES CXX)

include(cmake/compiler.cmake)

option(SHARDSIM_COMMAND "Build the command" ${PROJECT_IS_TOP_LEVEL})
option(SHARDSIM_TESTS "Build the tests and benchmarks" OFF)
option(SHARDSIM_INSTALL "Make the install target" ${PROJECT_IS_TOP_LEVEL})
option(SHARDSIM_STANDALONE "Build standalone/shardsim, a static binary with the report page inside" OFF)
# Warnings are errors only with GCC 16, which builds every change. Other compilers may emit additional
# warnings.
set(tested OFF)
if(PROJECT_IS_TOP_LEVEL AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 17)
  set(tested ON)
endif()
option(SHARDSIM_WERROR "Treat warnings as errors" ${tested})

if(PROJECT_IS_TOP_LEVEL)
  if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE Release CACHE STRING "Kind of build" FORCE)
  endif()
  include(cmake/ccache.cmake)
endif()

# Unity builds are the default, also as a subproject, unless the parent sets CMAKE_UNITY_BUILD.
if(NOT DEFINED CMAKE_UNITY_BUILD)
  set(CMAKE_UNITY_BUILD ON)
endif()

include(cmake/dependencies.cmake)
include(cmake/compile_together.cmake)
include(cmake/precompile.cmake)
include(cmake/commit.cmake)

# Compiler flags for shardsim's own sources; users of the library do not inherit them.
# -ffp-contract=off: fused multiply-add would make the last bit of a result depend on the machine.
add_library(shardsim_flags INTERFACE)
target_compile_options(
  shardsim_flags INTERFACE -Wall -Wextra -Wpedantic -Wconversion -Wshadow -ffp-contract=off
                           $<$<BOOL:${SHARDSIM_WERROR}>:-Werror>
                           # Less frequent garbage collection makes g++ faster.
                           $<$<CXX_COMPILER_ID:GNU>:SHELL:--param ggc-min-heapsize=500000>)

# Boost 1.74 otherwise uses std::unary_function, which libc++ has removed.
target_compile_definitions(shardsim_flags INTERFACE $<$<CXX_COMPILER_ID:Clang,AppleClang>:BOOST_NO_CXX98_FUNCTION_BASE>)

set(public_libraries ${fmt_target} Boost::headers shardsim::Random123 Threads::Threads)
set(header_libraries nlohmann_json::nlohmann_json CLI11::CLI11 shardsim::linked_headers)
# libpg_query comes after xxhash, of which it has a copy.
set(private_libraries PkgConfig::zstd PkgConfig::xxhash ZLIB::ZLIB shardsim::pg_query)

# The objects of all layers become the single library that users link.
include(cmake/profile_guided.cmake)
include(cmake/layers.cmake)

# The executable looks for its data files only at these paths; see sim/tools/config/program_files.h.
include(GNUInstallDirs)
file(RELATIVE_PATH share_dir ${CMAKE_INSTALL_FULL_BINDIR} ${CMAKE_INSTALL_FULL_DATADIR}/shardsim)
set(source_dir ${PROJECT_SOURCE_DIR})
if(SHARDSIM_STANDALONE) # packages must not refer to the source folder
  set(source_dir "")
endif()
configure_file(cmake/build_paths.cpp.in build_paths.cpp @ONLY)

# A library that is not installed can be a thin archive.
if(NOT SHARDSIM_INSTALL AND NOT APPLE)
  set(CMAKE_CXX_ARCHIVE_CREATE "<CMAKE_AR> qcST <TARGET> <OBJECTS>")
  set(CMAKE_CXX_ARCHIVE_APPEND "<CMAKE_AR> qST <TARGET> <OBJECTS>")
endif()
include(cmake/embed.cmake)
set(generated ${PROJECT_BINARY_DIR}/embedded_files.cpp ${commit_source})
add_library(shardsim STATIC ${layer_objects} ${generated} ${PROJECT_BINARY_DIR}/build_paths.cpp)
add_library(shardsim::shardsim ALIAS shardsim)
# Without a separate target, file generation would wait for the layers.
add_custom_target(shardsim_generated DEPENDS ${generated})
add_dependencies(shardsim shardsim_generated)
target_compile_features(shardsim PUBLIC cxx_std_23)
set_target_properties(shardsim PROPERTIES CXX_EXTENSIONS OFF UNITY_BUILD OFF
                                          VERIFY_INTERFACE_HEADER_SETS ${SHARDSIM_TESTS})
# Every header must be self-contained. Either its source file includes it first, which a test checks, or
# it belongs to the file set `headers_alone`, which CMake verifies.
file(GLOB_RECURSE headers CONFIGURE_DEPENDS sim/*.h models/*.h workloads/*.h advisor/*.h)
foreach(header IN LISTS headers)
  string(REGEX REPLACE "\\.h$" ".cpp" source ${header})
  if(EXISTS ${source})
    list(APPEND other_headers ${header})
  else()
    list(APPEND headers_alone ${header})
  endif()
endforeach()
target_sources(
  shardsim
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES ${other_headers}
  PUBLIC FILE_SET headers_alone TYPE HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES ${headers_alone})
set_target_properties(shardsim PROPERTIES INTERFACE_HEADER_SETS_TO_VERIFY headers_alone)
target_link_libraries(shardsim PUBLIC ${public_libraries} PRIVATE $<BUILD_INTERFACE:shardsim_flags>
                                                                  ${private_libraries})

# The shardsim executable.
if(SHARDSIM_COMMAND)
  add_executable(shardsim_cli sim/main.cpp)
  set_target_properties(shardsim_cli PROPERTIES OUTPUT_NAME shardsim CXX_EXTENSIONS OFF)
  target_link_libraries(shardsim_cli PRIVATE shardsim shardsim_flags)
endif()

if(SHARDSIM_STANDALONE)
  include(cmake/standalone.cmake)
endif()

if(SHARDSIM_INSTALL)
  include(cmake/install.cmake)
  if(PROJECT_IS_TOP_LEVEL)
    include(cmake/package.cmake)
  endif()
endif()

if(SHARDSIM_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
