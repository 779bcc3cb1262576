# A header that has moved since a release is still found at its old path, where a short header includes
# the new one. Each line of moved_headers.txt has both paths. Headers of the tools also give what they
# declare its released names, from sim/compat.
file(STRINGS cmake/moved_headers.txt moved_headers)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS cmake/moved_headers.txt)
foreach(paths IN LISTS moved_headers)
  string(REGEX MATCH "^([^ ]+) ([^ ]+)$" line "${paths}")
  set(old_path ${CMAKE_MATCH_1})
  set(forwarding_header ${PROJECT_BINARY_DIR}/moved_headers/${old_path})
  set(content "#pragma once\n\n#include \"${CMAKE_MATCH_2}\"\n")
  if(old_path MATCHES "^sim/(cli|evidence|experiment|search|sweep|trace)/")
    string(APPEND content "#include \"sim/compat/first_release.h\"\n")
  elseif(old_path MATCHES "^sim/tools/" AND NOT paths MATCHES " sim/compat/")
    string(APPEND content "#include \"sim/compat/tools.h\"\n")
  endif()
  file(CONFIGURE OUTPUT ${forwarding_header} CONTENT "${content}")
  if(SHARDSIM_INSTALL)
    cmake_path(GET old_path PARENT_PATH folder)
    install(FILES ${forwarding_header} DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/shardsim/${folder}
            COMPONENT library)
  endif()
endforeach()
if(NOT PROJECT_IS_TOP_LEVEL) # a project that has this one inside reads them where they are
  target_include_directories(shardsim INTERFACE $<BUILD_INTERFACE:${PROJECT_BINARY_DIR}/moved_headers>)
endif()
