# Generated code together with Boost.Serialization, in both directions.

if(NOT TARGET janusc OR NOT TARGET janus_runtime)
  return()
endif()

find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS serialization)

set(sources "${CMAKE_CURRENT_SOURCE_DIR}/boost_archives_test.cpp"
  "${CMAKE_CURRENT_SOURCE_DIR}/serialized_test.cpp"
  "${CMAKE_CURRENT_SOURCE_DIR}/stored_archives_test.cpp"
  "${CMAKE_CURRENT_SOURCE_DIR}/transactions_test.cpp")
add_executable(mixed_tests ${sources})
janus_own_target(mixed_tests)
janus_compile_together(mixed_tests ${sources})
# A precompiled header would cost more than it saves for one module.
set_target_properties(mixed_tests PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
janus_add_sources(mixed_tests SOURCES samples.jan)
target_link_libraries(mixed_tests PRIVATE janus_internals)
target_link_libraries(mixed_tests PRIVATE janus_test_main Boost::serialization)
catch_discover_tests(mixed_tests
  TEST_PREFIX "${JANUS_TEST_PREFIX}mixed/"
  PROPERTIES LABELS mixed TIMEOUT 300)
