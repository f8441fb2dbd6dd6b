# A program whose thread belongs to an event loop. HOST is `qt` or `libuv`.
cmake_minimum_required(VERSION 4.4)
project(Hosts LANGUAGES CXX)

find_package(Janus CONFIG REQUIRED)

add_executable(host ${HOST}.cpp)
target_compile_options(host PRIVATE -Wall -Wextra -Werror)
janus_add_sources(host SOURCES visits.jan)
if(HOST STREQUAL "qt")
  find_package(Qt5 REQUIRED COMPONENTS Core)
  target_link_libraries(host PRIVATE Qt5::Core)
else()
  target_link_libraries(host PRIVATE uv)
endif()
