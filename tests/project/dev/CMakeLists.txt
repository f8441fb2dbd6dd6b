# Tests the script `dev`.

add_test(NAME "dev: set-up and usage"
  COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/dev_test.sh" "${PROJECT_SOURCE_DIR}/dev"
          "${CMAKE_CURRENT_BINARY_DIR}/tools")
add_test(NAME "dev: commands"
  COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/commands_test.sh" "${PROJECT_SOURCE_DIR}")
if(TARGET demo AND CMAKE_GENERATOR STREQUAL "Ninja")
  set(test "${JANUS_TEST_PREFIX}dev: the demo builds only what it uses")
  add_test(NAME "${test}" COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/demo_inputs.sh"
    "${CMAKE_MAKE_PROGRAM}" "${PROJECT_BINARY_DIR}")
  set_tests_properties("${test}" PROPERTIES LABELS dev)
endif()
set_tests_properties("dev: set-up and usage" "dev: commands" PROPERTIES LABELS dev TIMEOUT 300)
