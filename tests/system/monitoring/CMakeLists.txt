# Tests the metrics of a running program, and the alerts and the dashboard in
# examples/deployment/monitoring, with promtool and with Prometheus itself. A test is skipped if its
# tools are not installed.

add_executable(monitoring_service)
janus_own_target(monitoring_service)
janus_add_sources(monitoring_service SOURCES service.jan PROGRAM)
janus_share_program_header(monitoring_service)

set(names metrics)
if(JANUS_TEST_ALL)
  list(APPEND names prometheus)
endif()
foreach(name IN LISTS names)
  set(test "${JANUS_TEST_PREFIX}monitoring/${name}")
  add_test(NAME "${test}" COMMAND bash "${PROJECT_SOURCE_DIR}/tests/system/net/with_node.sh"
    "$<TARGET_FILE_DIR:janusc>" "${CMAKE_CURRENT_SOURCE_DIR}/${name}.js")
  set_tests_properties("${test}" PROPERTIES LABELS monitoring TIMEOUT 300 SKIP_RETURN_CODE 77)
endforeach()
