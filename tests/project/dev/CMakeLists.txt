# Tests the script `dev`.

add_test(NAME "dev: set-up and usage"
  COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/dev_test.sh" "${PROJECT_SOURCE_DIR}/dev"
          "${CMAKE_CURRENT_BINARY_DIR}/tools")
add_test(NAME "dev: commands"
  COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/commands_test.sh" "${PROJECT_SOURCE_DIR}")
set_tests_properties("dev: set-up and usage" "dev: commands" PROPERTIES LABELS dev TIMEOUT 300)
