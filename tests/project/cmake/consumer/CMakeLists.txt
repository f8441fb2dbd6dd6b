# A project outside the tree that knows Janus only as an installed package.
cmake_minimum_required(VERSION 4.4)
project(Consumer LANGUAGES CXX)

find_package(Janus 0.3 CONFIG REQUIRED COMPONENTS Transpiler Runtime)

# Proves that a generated header needs nothing included before it.
set(CMAKE_VERIFY_INTERFACE_HEADER_SETS ON)

add_library(chat_protocol STATIC)
janus_add_sources(chat_protocol SOURCES chat/room.jan chat/signs.jan)

# Hand-written C++ that includes the generated header.
add_executable(native native.cpp)
target_compile_options(native PRIVATE -Wall -Wextra -Wpedantic -Wconversion -Wshadow -Werror)
target_link_libraries(native PRIVATE chat_protocol)

# A Janus program that imports the library's module: the import path is the include path.
add_executable(program)
target_link_libraries(program PRIVATE chat_protocol)
janus_add_sources(program SOURCES app.jan RELATIVE_PATHS)

# Both shared libraries contain the SQLite engine, which must be registered only once.
add_executable(two_libraries two_libraries.cpp)
foreach(name first second)
  add_library(${name} SHARED shared_library.cpp)
  target_compile_definitions(${name} PRIVATE FUNCTION=${name})
  target_link_libraries(${name} PRIVATE janus::sqlite)
  target_link_libraries(two_libraries PRIVATE ${name})
endforeach()
