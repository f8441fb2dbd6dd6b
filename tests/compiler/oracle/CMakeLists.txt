# Random programs must do what a reference interpreter says. `./dev oracle` runs more of them.
if(NOT TARGET janus_compiler OR NOT TARGET janus_runtime)
  return()
endif()

janus_folder_sources(sources "${CMAKE_CURRENT_SOURCE_DIR}")
add_executable(oracle ${sources})
janus_own_target(oracle)
janus_compile_together(oracle ${sources})
target_link_libraries(oracle PRIVATE janus_compiler fmt::fmt)
target_compile_definitions(oracle PRIVATE JANUS_ORACLE_FOLDER="${CMAKE_CURRENT_SOURCE_DIR}")

if(NOT JANUS_SANITIZE)
  set(compare python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/split/compare.py" "${JANUS_BUILD_TREE}")
  add_test(NAME "${JANUS_TEST_PREFIX}oracle/split_programs" COMMAND ${compare} 1 24)
  add_test(NAME "${JANUS_TEST_PREFIX}oracle/split_optimised"
    COMMAND ${compare} 25 12 --optimised 12)
  set_tests_properties("${JANUS_TEST_PREFIX}oracle/split_programs"
    "${JANUS_TEST_PREFIX}oracle/split_optimised" PROPERTIES LABELS oracle TIMEOUT 600)
endif()
if(NOT JANUS_SANITIZE MATCHES "address")
  return()
endif()
add_test(NAME "${JANUS_TEST_PREFIX}oracle/random_programs"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/oracle.sh" "${JANUS_BUILD_TREE}" 1 40
          "${CMAKE_CXX_COMPILER}")
add_test(NAME "${JANUS_TEST_PREFIX}oracle/random_grains"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/oracle.sh" "${JANUS_BUILD_TREE}" 1000000 20
          "${CMAKE_CXX_COMPILER}")
set_tests_properties("${JANUS_TEST_PREFIX}oracle/random_programs"
  "${JANUS_TEST_PREFIX}oracle/random_grains" PROPERTIES LABELS oracle TIMEOUT 300)
