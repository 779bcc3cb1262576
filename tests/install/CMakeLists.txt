# A program outside of the project: what a user of the installed library writes.
cmake_minimum_required(VERSION 4.4)
project(consumer LANGUAGES CXX)

find_package(shardsim 0.1 REQUIRED)

add_executable(consumer main.cpp sessions.cpp)
target_link_libraries(consumer PRIVATE shardsim::shardsim)

# A use of each header of the interface, which docs/library.md lists.
file(GLOB uses interface/*.cpp)
add_library(interface OBJECT ${uses})
set_target_properties(interface PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
target_link_libraries(interface PRIVATE shardsim::shardsim)
