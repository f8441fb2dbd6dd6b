# This is a separate project, so that ../classic.sh can also build it with an older Janus.
cmake_minimum_required(VERSION 4.4)
project(Classic CXX)
find_package(Janus REQUIRED)

file(GLOB sources *.jan)
foreach(source IN LISTS sources)
  cmake_path(GET source STEM name)
  add_executable(${name})
  target_include_directories(${name} PRIVATE .)
  janus_add_sources(${name} SOURCES "${source}")
endforeach()
