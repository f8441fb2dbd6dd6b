# Tests workflows in real processes, which are killed, drained and upgraded.

add_executable(workflow_service)
janus_own_target(workflow_service)
janus_add_sources(workflow_service SOURCES service.jan PROGRAM)
janus_share_program_header(workflow_service)

set(here "${CMAKE_CURRENT_SOURCE_DIR}")
foreach(name failures limits orders repairs)
  add_test(NAME "${JANUS_TEST_PREFIX}workflows/${name}" COMMAND ${harness} "${here}/${name}.py")
endforeach()
add_test(NAME "${JANUS_TEST_PREFIX}workflows/orders postgresql"
  COMMAND ${harness} "${here}/orders.py" 12 postgresql)
add_test(NAME "${JANUS_TEST_PREFIX}workflows/visibility"
  COMMAND bash "${here}/../net/with_node.sh" "$<TARGET_FILE_DIR:janusc>" "${here}/visibility.js")
get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS workflows TIMEOUT 600 SKIP_RETURN_CODE 77
  ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache;PYTHONPATH=${here}")
