# The functions of layers.cmake. Added files are discovered automatically.
set(layer_objects)

# The sanitizer builds are made from scratch rather than edited, so they take the larger units, which
# parse and instantiate a layer's headers only once.
option(SHARDSIM_WHOLE_LAYERS "Merge a layer's units of equal optimization; needs the build type Debug" OFF)

# add_layer(NAME FOLDERS FOLDER... [USES LAYER...]) adds the object library shardsim_NAME, whose sources
# the following calls of add_unit() divide.
macro(add_layer name)
  cmake_parse_arguments(layer "" "" "FOLDERS;USES" ${ARGN})
  set(layer_target shardsim_${name})
  list(TRANSFORM layer_FOLDERS APPEND /*.cpp)
  file(GLOB_RECURSE layer_sources RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS ${layer_FOLDERS})
  add_library(${layer_target} OBJECT ${layer_sources})
  set_target_properties(${layer_target} PROPERTIES CXX_EXTENSIONS OFF OPTIMIZE_DEPENDENCIES ON)
  list(TRANSFORM layer_USES PREPEND shardsim_)
  target_link_libraries(${layer_target} PRIVATE ${layer_USES} shardsim_flags ${public_libraries}
                                                ${header_libraries} ${private_libraries})
  target_include_directories(${layer_target} PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_features(${layer_target} PRIVATE cxx_std_23)
  list(APPEND layer_objects $<TARGET_OBJECTS:${layer_target}>)
endmacro()

# add_unit(NAME OPTIONS OPTION... SOURCES GLOB...) compiles those sources of the last layer together that
# match and are in no earlier unit. A glob also matches in subfolders.
function(add_unit name)
  cmake_parse_arguments(PARSE_ARGV 1 unit "" "" "OPTIONS;SOURCES")
  file(GLOB_RECURSE matches RELATIVE ${PROJECT_SOURCE_DIR} ${unit_SOURCES})
  set(others ${layer_sources})
  list(REMOVE_ITEM others ${matches})
  list(REMOVE_ITEM layer_sources "" ${others})
  set(level optimized)
  set(level_options)
  if(unit_OPTIONS MATCHES "-O0" OR CMAKE_CXX_FLAGS_DEBUG MATCHES "-O0")
    set(level unoptimized)
    set(level_options -O0)
  endif()
  if(SHARDSIM_WHOLE_LAYERS)
    set(name ${level})
  endif()
  compile_together(${layer_target} ${name} ${layer_sources})
  set_unit_options(${layer_target} ${name}_0 ${unit_OPTIONS})
  use_precompiled_header(${layer_target} ${name}_0 ${level} cmake/precompiled.h ${level_options})
  foreach(source IN LISTS layer_sources)
    get_source_file_property(is_alone ${source} SKIP_UNITY_BUILD_INCLUSION)
    if(is_alone OR NOT CMAKE_UNITY_BUILD)
      set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS "${unit_OPTIONS}")
    endif()
  endforeach()
  set(layer_sources ${others} PARENT_SCOPE)
endfunction()
