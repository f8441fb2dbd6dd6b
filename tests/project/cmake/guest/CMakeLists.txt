# A host with the habits of real C++ projects. See ../guest.sh.
cmake_minimum_required(VERSION 4.4)
project(Guest LANGUAGES CXX)

find_package(Janus 0.3 CONFIG REQUIRED COMPONENTS grains)
set(CMAKE_DISABLE_PRECOMPILE_HEADERS ON)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
add_compile_options(-Wall -Wextra -Werror -ffast-math)
add_link_options(-ffast-math LINKER:--as-needed)

# The host names nothing in these two libraries.
add_library(archive STATIC unrelated.cpp)
# clang-tidy does not know the options with which g++ compiles a scanned file.
set_source_files_properties(unrelated.cpp PROPERTIES CXX_SCAN_FOR_MODULES OFF)
janus_add_sources(archive SOURCES archived.jan)
add_library(shared SHARED)
janus_add_sources(shared SOURCES loaded.jan)

add_executable(host host.cpp)
janus_add_sources(host SOURCES greeter.jan)
# The runtime comes first, so that the host does not need the shared library's copy.
target_link_libraries(host PRIVATE janus::grains archive shared)
set_source_files_properties(host.cpp PROPERTIES COMPILE_OPTIONS -fno-fast-math)

add_library(inexact OBJECT EXCLUDE_FROM_ALL ../application/mismatch.cpp)
target_link_libraries(inexact PRIVATE janus::core)
