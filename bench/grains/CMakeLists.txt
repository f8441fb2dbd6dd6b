# Built by bench/grains.sh, once for each installation that it compares.
cmake_minimum_required(VERSION 3.25)
project(Grains LANGUAGES CXX)
find_package(Janus CONFIG REQUIRED)
find_package(SQLite3 REQUIRED)
set(CMAKE_DISABLE_PRECOMPILE_HEADERS ON)

add_executable(grains)
janus_add_sources(grains SOURCES grains.jan)

add_executable(bare_sqlite bare_sqlite.cpp)
target_link_libraries(bare_sqlite PRIVATE SQLite3::SQLite3)
