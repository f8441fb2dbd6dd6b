# Chooses clang for the presets. Debian 12's plain `clang++` is too old, so the name with a version
# comes first.
find_program(CMAKE_CXX_COMPILER NAMES clang++-22 clang++)
if(NOT CMAKE_CXX_COMPILER)
  message(FATAL_ERROR "This preset needs clang. Install the package clang (clang-22 on Debian 12), "
    "or build with g++: cmake --preset release")
endif()
