# standalone/shardsim in the build folder: a statically linked command that also contains the report
# page, the laboratory and the reference results, so that it needs no other file.
set(page ${PROJECT_SOURCE_DIR}/build/report)
add_custom_target(
  shardsim_report_page
  COMMAND ${PROJECT_SOURCE_DIR}/report/build --laboratory
  COMMAND ${CMAKE_COMMAND} -E touch report_page.stamp
  BYPRODUCTS ${PROJECT_BINARY_DIR}/report_page.stamp
  USES_TERMINAL)
file(GLOB_RECURSE references RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS results/reference/*.json)
set(bundled)
foreach(file page.html figures.mjs laboratory.json licences.txt)
  list(APPEND bundled report/${file}=${page}/${file})
endforeach()
foreach(file IN LISTS references)
  list(APPEND bundled ${file}=${PROJECT_SOURCE_DIR}/${file})
endforeach()
embed_files(bundled_files ${bundled} DEPENDS shardsim_report_page ${PROJECT_BINARY_DIR}/report_page.stamp)

# The library target links shared libraries, so the standalone target lists the static archives itself.
set(archives)
foreach(library zstd xxhash z)
  find_library(SHARDSIM_STATIC_${library} lib${library}.a HINTS ${${library}_LIBRARY_DIRS} REQUIRED)
  mark_as_advanced(SHARDSIM_STATIC_${library})
  list(APPEND archives ${SHARDSIM_STATIC_${library}})
endforeach()
list(APPEND archives shardsim::pg_query)
# Debian has no static fmt. This unit emits the same symbols from its headers.
set(static_fmt ${PROJECT_BINARY_DIR}/static_fmt.cpp)
file(CONFIGURE OUTPUT ${static_fmt} CONTENT "#define FMT_HEADER_ONLY 1\n#include <fmt/format.h>\n")
set_source_files_properties(${static_fmt} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
                                                     COMPILE_OPTIONS "-O1;-fno-inline;-fkeep-inline-functions;-w")
add_library(shardsim_static_fmt OBJECT ${static_fmt})
target_compile_features(shardsim_static_fmt PRIVATE cxx_std_23)
target_link_libraries(shardsim_static_fmt PRIVATE ${fmt_target})
add_executable(shardsim_standalone sim/main.cpp $<TARGET_OBJECTS:shardsim_static_fmt> ${PROJECT_BINARY_DIR}/bundled_files.cpp)
add_dependencies(shardsim_standalone shardsim)
target_compile_features(shardsim_standalone PRIVATE cxx_std_23)
target_include_directories(shardsim_standalone PRIVATE $<TARGET_PROPERTY:shardsim,INTERFACE_INCLUDE_DIRECTORIES>)
target_link_libraries(shardsim_standalone PRIVATE shardsim_flags $<TARGET_FILE:shardsim> ${archives} Threads::Threads)
target_link_options(shardsim_standalone PRIVATE -static -s)
set_target_properties(shardsim_standalone PROPERTIES OUTPUT_NAME shardsim CXX_EXTENSIONS OFF
                                                     RUNTIME_OUTPUT_DIRECTORY standalone)
# The licenses of its libraries ask that this file be passed on with it.
add_custom_command(TARGET shardsim_standalone POST_BUILD
                   COMMAND ${PROJECT_SOURCE_DIR}/cmake/write_notices command > standalone/notices.txt VERBATIM)

# The command in the packages contains its C++ libraries too, since Debian's libstdc++ is older than the compiler's.
target_sources(shardsim_cli PRIVATE $<TARGET_OBJECTS:shardsim_static_fmt>)
target_link_options(shardsim_cli PRIVATE -static-libstdc++ -static-libgcc LINKER:--as-needed)
