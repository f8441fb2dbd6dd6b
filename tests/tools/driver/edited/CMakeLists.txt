cmake_minimum_required(VERSION 4.4)
project(Edited LANGUAGES CXX)

find_package(Janus 0.3 CONFIG REQUIRED)
add_executable(edited)
janus_add_sources(edited SOURCES base.jan main.jan orders.jan stock.jan)
