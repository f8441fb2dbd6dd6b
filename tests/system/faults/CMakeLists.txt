# The fault lab. `./dev faults` runs all of its scenarios, and these tests run a few short ones.

add_executable(faults_service)
janus_share_program_header(faults_service)
janus_add_sources(faults_service SOURCES service.jan accounts.jan listeners.jan load.jan)

set(python python3 -B)
set(lab ${python} "${CMAKE_CURRENT_SOURCE_DIR}/faults.py" --programs "$<TARGET_FILE_DIR:janusc>")
add_test(NAME "${JANUS_TEST_PREFIX}faults/invalid histories are found"
  COMMAND ${python} "${CMAKE_CURRENT_SOURCE_DIR}/history_test.py")
# Other tests load the machine at the same time, so these check safety and recovery, but not times.
add_test(NAME "${JANUS_TEST_PREFIX}faults/short scenarios"
  COMMAND ${lab} --ignore-times --jobs 4
          killed_process rejecting_firewall store_restart synchronous_failover)
if(JANUS_TEST_ALL)
  add_test(NAME "${JANUS_TEST_PREFIX}faults/all scenarios" COMMAND ${lab} --ignore-times)
endif()
get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS faults TIMEOUT 3600 SKIP_RETURN_CODE 77)
