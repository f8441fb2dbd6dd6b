# A game server in C++ with one part in Janus. It can be built as a separate project:
#
#   cmake -S examples/mixed_cpp -B /tmp/mixed -DJanus_ROOT=<where Janus is installed>
#   cmake --build /tmp/mixed && /tmp/mixed/mixed_cpp
#
# It is also built with the other examples, and then uses the targets of the Janus build tree.
cmake_minimum_required(VERSION 4.4)
project(MixedCpp LANGUAGES CXX)

if(NOT TARGET janus::runtime)
  find_package(Janus 0.3 CONFIG REQUIRED)
endif()

add_executable(mixed_cpp main.cpp arena/engine.cpp)
janus_add_sources(mixed_cpp SOURCES arena/game.jan)
