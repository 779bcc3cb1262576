# A program outside of the project that has shardsim built as a part of its own build.
cmake_minimum_required(VERSION 4.4)
project(consumer LANGUAGES CXX)

set(URL file://${CMAKE_CURRENT_SOURCE_DIR}/../../..)
include(FetchContent)
FetchContent_Declare(shardsim GIT_REPOSITORY ${URL} GIT_TAG main)
FetchContent_MakeAvailable(shardsim)

add_executable(consumer ../main.cpp ../sessions.cpp)
target_link_libraries(consumer PRIVATE shardsim::shardsim)
