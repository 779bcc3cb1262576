# Most of the time to compile a source goes into the headers and templates that its neighbours have
# too. So the sources of one part of the program are one translation unit, and names in anonymous
# namespaces are unique there. While one works on them, -DSHARDSIM_TOGETHER=4 compiles a changed source
# sooner. -DCMAKE_UNITY_BUILD=OFF compiles each source by itself.
set(SHARDSIM_TOGETHER 100 CACHE STRING "How many sources are compiled together, at most")

# compile_together(TARGET UNIT SOURCE...)
function(compile_together target unit)
  set(index 0)
  foreach(source IN LISTS ARGN)
    math(EXPR group "${index} / ${SHARDSIM_TOGETHER}")
    math(EXPR index "${index} + 1")
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${unit}_${group})
  endforeach()
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
endfunction()

# compile_in_parts(TARGET SOURCES UNIT=FOLDERS...): each of the SOURCES goes into the first unit whose
# FOLDERS, a regular expression, its path begins with.
function(compile_in_parts target sources)
  foreach(part IN LISTS ARGN)
    string(REGEX MATCH "^([^=]+)=(.+)$" part "${part}")
    set(unit ${CMAKE_MATCH_1})
    set(folders "^(${CMAKE_MATCH_2})/")
    set(members ${sources})
    list(FILTER members INCLUDE REGEX "${folders}")
    list(FILTER sources EXCLUDE REGEX "${folders}")
    compile_together(${target} ${unit} ${members})
  endforeach()
endfunction()
