# This project pretends that its compiler is PRETEND_ID PRETEND_VERSION. It uses Janus as a
# subproject if JANUS_SOURCE is set, and otherwise as a package.
cmake_minimum_required(VERSION 4.4)
project(Compilers LANGUAGES CXX)

set(CMAKE_CXX_COMPILER_ID "${PRETEND_ID}")
set(CMAKE_CXX_COMPILER_VERSION "${PRETEND_VERSION}")
if(JANUS_SOURCE)
  add_subdirectory("${JANUS_SOURCE}" janus)
  # Only a project with Janus sources needs the libraries of janusc.
  add_executable(counter)
  janus_add_sources(counter MODULE_ROOT "${JANUS_SOURCE}/examples/counter"
    SOURCES "${JANUS_SOURCE}/examples/counter/main.jan")
else()
  find_package(Janus 0.3 CONFIG REQUIRED)
endif()
