# Embeds the git commit that --version prints. ${commit_source} is regenerated when HEAD changes, so only
# that file is recompiled.
find_package(Git QUIET)
set(git_log)
if(GIT_FOUND AND EXISTS ${PROJECT_SOURCE_DIR}/.git) # or git would find a parent repository
  execute_process(
    COMMAND ${GIT_EXECUTABLE} rev-parse --git-path logs/HEAD
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
    OUTPUT_VARIABLE git_log OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  if(git_log)
    cmake_path(ABSOLUTE_PATH git_log BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
  endif()
endif()
if(NOT EXISTS "${git_log}")
  set(git_log)
endif()

set(commit_source ${PROJECT_BINARY_DIR}/commit.cpp)
add_custom_command(
  OUTPUT ${commit_source}
  COMMAND ${CMAKE_COMMAND} -D SOURCE=${PROJECT_SOURCE_DIR} -D GIT=${GIT_EXECUTABLE} -D OUT=${commit_source}
          -P ${PROJECT_SOURCE_DIR}/cmake/write_commit.cmake
  DEPENDS ${git_log} ${PROJECT_SOURCE_DIR}/cmake/write_commit.cmake ${PROJECT_SOURCE_DIR}/cmake/commit.txt
  VERBATIM)
