# Two targets in two directories with imports across them. `numbers` is imported by all others.
cmake_minimum_required(VERSION 4.4)
project(Rebuild LANGUAGES CXX)

find_package(Janus 0.3 CONFIG REQUIRED)
add_subdirectory(base)
add_subdirectory(app)
