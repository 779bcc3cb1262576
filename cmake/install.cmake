# What `cmake --install` gives: the library as a CMake package, the command, and under share/ the
# configs, the data that workloads use, the JSON Schemas, the manual page and the shells' completion.
include(CMakePackageConfigHelpers)
set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME library)

set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/shardsim)
install(
  TARGETS shardsim
  EXPORT shardsimTargets
  FILE_SET HEADERS DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/shardsim
  FILE_SET headers_alone DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/shardsim
  INCLUDES DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/shardsim)
install(DIRECTORY models sim DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/shardsim
        FILES_MATCHING PATTERN *.inc)  # lists that headers include

install(EXPORT shardsimTargets NAMESPACE shardsim:: DESTINATION ${package_dir})
configure_package_config_file(cmake/shardsimConfig.cmake.in shardsimConfig.cmake
                              INSTALL_DESTINATION ${package_dir})
write_basic_package_version_file(shardsimConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${PROJECT_BINARY_DIR}/shardsimConfig.cmake
              ${PROJECT_BINARY_DIR}/shardsimConfigVersion.cmake cmake/linked_libraries.cmake
        DESTINATION ${package_dir})

# What follows is for those who run the command: cmake/package.cmake packs it.
set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME command)
install(DIRECTORY configs DESTINATION ${CMAKE_INSTALL_DATADIR}/shardsim)
install(DIRECTORY results/reference DESTINATION ${CMAKE_INSTALL_DATADIR}/shardsim/results
        FILES_MATCHING PATTERN *.json)
install(DIRECTORY workloads/data DESTINATION ${CMAKE_INSTALL_DATADIR}/shardsim/workloads)
# The page of reports and what it loads, made by report/build, which needs node and npm: an
# installation without it has no reports. All files of these kinds there are installed.
install(DIRECTORY build/report DESTINATION ${CMAKE_INSTALL_DATADIR}/shardsim OPTIONAL
        FILES_MATCHING REGEX "/report/[^/]+\\.(html|mjs|json|txt)$")

# The licences: ours, and those of libraries that become a part of the program.
install(FILES LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR} RENAME copyright)
foreach(library libboost-dev libcli11-dev librandom123-dev nlohmann-json3-dev)
  install(FILES /usr/share/doc/${library}/copyright DESTINATION ${CMAKE_INSTALL_DOCDIR}
          RENAME copyright.${library} OPTIONAL)
endforeach()

if(TARGET shardsim_cli)
  install(TARGETS shardsim_cli)

  # The command prints its own schemas, manual page and completion; they are files only in an installation.
  function(printed file destination)
    set(path ${PROJECT_BINARY_DIR}/printed/${file})
    add_custom_command(
      OUTPUT ${path}
      COMMAND ${CMAKE_COMMAND} -E make_directory ${PROJECT_BINARY_DIR}/printed
      COMMAND shardsim_cli ${ARGN} > ${path}
      DEPENDS shardsim_cli
      VERBATIM)
    set_property(GLOBAL APPEND PROPERTY shardsim_printed ${path})
    install(FILES ${path} DESTINATION ${destination})
  endfunction()
  printed(config.schema.json ${CMAKE_INSTALL_DATADIR}/shardsim/schemas schema config)
  printed(result.schema.json ${CMAKE_INSTALL_DATADIR}/shardsim/schemas schema result)
  printed(shardsim ${CMAKE_INSTALL_DATADIR}/bash-completion/completions completion bash)
  set(zsh site-functions)
  if(CMAKE_INSTALL_PREFIX STREQUAL "/usr")
    set(zsh vendor-completions) # where Debian's zsh looks
  endif()
  printed(_shardsim ${CMAKE_INSTALL_DATADIR}/zsh/${zsh} completion zsh)
  printed(shardsim.1.gz ${CMAKE_INSTALL_MANDIR}/man1 man | gzip -9n)

  set(changelog ${PROJECT_BINARY_DIR}/printed/changelog)
  add_custom_command(
    OUTPUT ${changelog}.gz
    COMMAND ${CMAKE_COMMAND} -D SOURCE=${PROJECT_SOURCE_DIR} -D GIT=${GIT_EXECUTABLE}
            -D VERSION=${PROJECT_VERSION} -D OUT=${changelog} -P ${PROJECT_SOURCE_DIR}/cmake/write_changelog.cmake
    COMMAND gzip -9nf ${changelog}
    DEPENDS ${git_log} ${PROJECT_SOURCE_DIR}/cmake/write_changelog.cmake
    VERBATIM)
  set_property(GLOBAL APPEND PROPERTY shardsim_printed ${changelog}.gz)
  install(FILES ${changelog}.gz DESTINATION ${CMAKE_INSTALL_DOCDIR})

  get_property(files GLOBAL PROPERTY shardsim_printed)
  add_custom_target(shardsim_printed ALL DEPENDS ${files})
endif()
