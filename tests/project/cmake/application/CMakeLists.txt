# An application with a library in Janus, its own Boost, and plug-ins. See ../application.sh.
cmake_minimum_required(VERSION 4.4)
project(Application LANGUAGES CXX)

find_package(Janus 0.3 CONFIG REQUIRED)
# A precompiled header would cost more than it saves for one module.
set(CMAKE_DISABLE_PRECOMPILE_HEADERS ON)

add_library(entities STATIC)
janus_add_sources(entities MODULE_ROOT entities SOURCES entities/entities.jan)

add_executable(bank bank/own_libraries.cpp)
target_compile_definitions(bank PRIVATE BOOST_ASIO_ENABLE_HANDLER_TRACKING)
target_link_libraries(bank PRIVATE entities)
janus_add_sources(bank MODULE_ROOT bank SOURCES bank/main.jan)

add_library(plugin MODULE plugin/plugin.cpp)
janus_add_sources(plugin MODULE_ROOT plugin SOURCES plugin/visits.jan)

add_library(opener MODULE plugin/opener.cpp)
target_link_libraries(opener PRIVATE janus::sqlite)

add_executable(loader plugin/loader.cpp)
target_compile_features(loader PRIVATE cxx_std_20)
target_link_libraries(loader PRIVATE ${CMAKE_DL_LIBS} Threads::Threads)

# This loader exports a part of the runtime, which its plug-ins then share.
add_executable(host $<TARGET_OBJECTS:loader>)
set_target_properties(host PROPERTIES ENABLE_EXPORTS ON LINKER_LANGUAGE CXX)
target_link_libraries(host PRIVATE janus::grains ${CMAKE_DL_LIBS})

# These must fail to build, although a plug-in may have undefined symbols.
function(add_mismatch name option)
  add_library(${name} MODULE EXCLUDE_FROM_ALL mismatch.cpp)
  target_compile_options(${name} PRIVATE ${option})
  target_link_options(${name} PRIVATE LINKER:--gc-sections)
  target_link_libraries(${name} PRIVATE janus::core)
endfunction()
add_mismatch(debug_containers -D_GLIBCXX_DEBUG)
add_mismatch(old_strings -D_GLIBCXX_USE_CXX11_ABI=0)
add_mismatch(packed -fpack-struct=4)
