# A project that can do without shardsim: cmake -D HOW=QUIET says nothing when it is missing.
cmake_minimum_required(VERSION 4.4)
project(consumer LANGUAGES CXX)

find_package(shardsim ${HOW})
if(shardsim_FOUND)
  message(FATAL_ERROR "shardsim was found without its libraries")
endif()
message(STATUS "because ${shardsim_NOT_FOUND_MESSAGE}")
