# Builds one test program for each component, such as core_tests from the folder core. The target
# runtime_tests builds all of them.

set(header <janus/actor.hpp>)
if(JANUS_PRECOMPILES_CODE AND JANUS_HAS_LIBS)
  set(header <janus/precompiled.hpp>)
endif()
janus_add_shared_header(runtime_test_header
  <catch2.hpp> <chrono> <future> <thread> <fmt/format.h> ${header} <janus/system.hpp>)
target_compile_definitions(runtime_test_header PUBLIC JANUS_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
target_link_libraries(runtime_test_header PUBLIC janus_core janus_test_main janus_basic_internals
  fmt::fmt SQLite3::SQLite3 OpenSSL::SSL absl::time_zone)

# The tests of several components send these messages.
set(samples "${CMAKE_CURRENT_SOURCE_DIR}/core/wire/sample_messages.cpp")
add_library(runtime_test_samples STATIC "${samples}")
janus_own_target(runtime_test_samples)
janus_use_shared_header(runtime_test_samples runtime_test_header)

add_custom_target(runtime_tests)
file(GLOB components CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" *)
list(REMOVE_ITEM components CMakeLists.txt simulations soak)
foreach(component IN LISTS components)
  janus_folder_sources(sources "${CMAKE_CURRENT_SOURCE_DIR}/${component}")
  list(REMOVE_ITEM sources "${samples}")
  if(sources)
    janus_add_test_program(${component}_tests runtime ${sources})
    target_link_libraries(${component}_tests PRIVATE runtime_test_samples)
    janus_use_shared_header(${component}_tests runtime_test_header)
    if(NOT component STREQUAL "core") # Those tests check backtraces.
      janus_omit_debug_info(${component}_tests)
    endif()
    add_dependencies(runtime_tests ${component}_tests)
  endif()
endforeach()

janus_compile_as_one(actors core/actor core/message core/scheduler core/task core/supervision
  core/observe core/memory)
janus_compile_as_one(values core/values core/codec)
janus_compile_as_one(stdlib stdlib)
janus_compile_as_one(grains grains)
janus_compile_as_one(queries grains/query)
janus_compile_as_one(cluster cluster)
janus_compile_as_one(rebalancing cluster/rebalancing)

if(NOT JANUS_HAS_LIBS)
  return()
endif()

# A component that is linked on demand is added to the tests that call it.
target_link_libraries(api_tests PRIVATE
  $<TARGET_OBJECTS:janus_api> $<TARGET_OBJECTS:janus_jwt> $<TARGET_OBJECTS:janus_sql>)
add_dependencies(api_tests janus_api janus_jwt janus_sql)

# `janusc schema diff` is tested against the code that loads rows.
set(schema_diff "${PROJECT_SOURCE_DIR}/runtime-lib/tools/state/src/state_diff.cpp"
  "${PROJECT_SOURCE_DIR}/runtime-lib/tools/state/src/message_diff.cpp")
target_sources(grains_tests PRIVATE ${schema_diff})
