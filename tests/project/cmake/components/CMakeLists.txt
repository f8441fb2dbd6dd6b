# A project with only some components of Janus, which is a subproject if JANUS_SOURCE is set.
cmake_minimum_required(VERSION 4.4)
project(Components LANGUAGES CXX)

set(CMAKE_DISABLE_PRECOMPILE_HEADERS ON)
if(JANUS_SOURCE)
  set(JANUS_COMPONENTS ${REQUESTED})
  add_subdirectory("${JANUS_SOURCE}" janus)
  add_library(needs_sqlite OBJECT EXCLUDE_FROM_ALL fetch.cpp)
  target_link_libraries(needs_sqlite PRIVATE janus::sqlite)
else()
  find_package(Janus 0.3 CONFIG REQUIRED COMPONENTS ${REQUESTED} OPTIONAL_COMPONENTS admin)
endif()

add_executable(supervised supervised.cpp)
target_link_libraries(supervised PRIVATE janus::core)

add_executable(fetch EXCLUDE_FROM_ALL fetch.cpp)
target_link_libraries(fetch PRIVATE janus::core)

if(LINKED)
  add_executable(identifier EXCLUDE_FROM_ALL)
  list(REMOVE_ITEM LINKED default)
  janus_add_sources(identifier SOURCES identifier.jan COMPONENTS ${LINKED})
endif()
