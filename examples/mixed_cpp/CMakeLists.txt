# A C++ program with one part in Janus. It can be built as a separate project:
#
#   cmake -S examples/mixed_cpp -B /tmp/mixed -DJanus_ROOT=<where Janus is installed>
#   cmake --build /tmp/mixed && /tmp/mixed/mixed_cpp
#
# It is also built with the other examples, and then uses the targets of the Janus build tree.
cmake_minimum_required(VERSION 3.25)
project(MixedCpp LANGUAGES CXX)

if(NOT TARGET janus::runtime)
  find_package(Janus 0.2 CONFIG REQUIRED)
endif()
# Only Boost's own archives need this library. Storing a C++ class in a grain does not.
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS serialization)

add_executable(mixed_cpp main.cpp)
janus_add_sources(mixed_cpp SOURCES warehouse/stock.jan)
target_link_libraries(mixed_cpp PRIVATE Boost::serialization)
