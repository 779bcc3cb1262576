# CPack settings for the preset `package`: a Debian package and a tarball with the command and its data
# files. Neither contains the library, which CMake projects build from source.
set(CPACK_GENERATOR DEB TGZ)
set(CPACK_INSTALL_CMAKE_PROJECTS "${PROJECT_BINARY_DIR};shardsim;command;/")
set(CPACK_INSTALL_SCRIPTS ${PROJECT_SOURCE_DIR}/cmake/build_report_page.cmake)
set(CPACK_STRIP_FILES ON)
string(TOLOWER ${CMAKE_SYSTEM_NAME}-${CMAKE_SYSTEM_PROCESSOR} system)
set(CPACK_PACKAGE_FILE_NAME shardsim-${PROJECT_VERSION}-${system})
set(CPACK_PACKAGE_CONTACT "The shardsim authors")
set(CPACK_PACKAGE_DESCRIPTION
    "You describe a cluster, a store and a workload. shardsim simulates them
request by request, compares strategies of partitioning, and tells what
happens when keys go hot, nodes join and machines fail.")

set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION science)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "nodejs (>= 26), librsvg2-bin") # for exporting charts as files
include(CPack)
