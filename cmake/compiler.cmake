# Refuses a compiler that is too old, which would otherwise fail with errors in the sources.
set(minimum_GNU 16)
set(minimum_Clang 22)
if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS "${minimum_${CMAKE_CXX_COMPILER_ID}}")
  message(FATAL_ERROR "shardsim needs GCC ${minimum_GNU} or clang ${minimum_Clang}, but ${CMAKE_CXX_COMPILER} is "
                      "version ${CMAKE_CXX_COMPILER_VERSION}. docs/install.md says where to get them.")
endif()

# No source imports a module. Scanning for them would preprocess every source twice, and end unity builds.
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
