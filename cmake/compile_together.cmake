# Unity builds. Most compile time goes into headers and templates that neighboring sources share, so each
# component is one translation unit, in which names in anonymous namespaces must be unique.
# -DSHARDSIM_TOGETHER=4 makes incremental builds faster, and -DCMAKE_UNITY_BUILD=OFF compiles each source
# separately.
set(SHARDSIM_TOGETHER 100 CACHE STRING "Maximum number of sources per unity translation unit")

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

# compile_in_parts(TARGET SOURCES UNIT=FOLDERS...) assigns each source to the first unit whose regular
# expression FOLDERS matches the start of the source's path.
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
