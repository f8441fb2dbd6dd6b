# A project that has Janus as a subproject, here through FetchContent, which calls
# add_subdirectory.
# The transpiler is given (JANUS_JANUSC_EXECUTABLE) so that the test does not build it again.
cmake_minimum_required(VERSION 3.25)
project(Embedded LANGUAGES CXX)

include(FetchContent)
FetchContent_Declare(Janus SOURCE_DIR "${JANUS_SOURCE}")
FetchContent_MakeAvailable(Janus)

add_executable(embedded)
janus_add_sources(embedded SOURCES hello.jan)
