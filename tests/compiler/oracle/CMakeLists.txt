# Random programs must do what a reference interpreter says. `./dev oracle` runs more of them.
if(NOT TARGET janus_compiler OR NOT TARGET janus_runtime OR NOT JANUS_SANITIZE MATCHES "address")
  return()
endif()

janus_folder_sources(sources "${CMAKE_CURRENT_SOURCE_DIR}")
add_executable(oracle ${sources})
janus_own_target(oracle)
janus_compile_together(oracle ${sources})
target_link_libraries(oracle PRIVATE janus_compiler fmt::fmt)
target_compile_definitions(oracle PRIVATE JANUS_ORACLE_FOLDER="${CMAKE_CURRENT_SOURCE_DIR}")
add_test(NAME "${JANUS_TEST_PREFIX}oracle/random_programs"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/oracle.sh" "${JANUS_BUILD_TREE}" 1 40
          "${CMAKE_CXX_COMPILER}")
add_test(NAME "${JANUS_TEST_PREFIX}oracle/random_grains"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/oracle.sh" "${JANUS_BUILD_TREE}" 1000000 20
          "${CMAKE_CXX_COMPILER}")
set_tests_properties("${JANUS_TEST_PREFIX}oracle/random_programs"
  "${JANUS_TEST_PREFIX}oracle/random_grains" PROPERTIES LABELS oracle TIMEOUT 240)
