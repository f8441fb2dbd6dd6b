# A program that counts how often its lines run.
cmake_minimum_required(VERSION 4.4)
project(Coverage LANGUAGES CXX)

find_package(Janus 0.3 CONFIG REQUIRED)

add_executable(program)
janus_add_sources(program SOURCES counted.jan)
target_compile_options(program PRIVATE --coverage -fprofile-update=atomic)
target_link_options(program PRIVATE --coverage)
