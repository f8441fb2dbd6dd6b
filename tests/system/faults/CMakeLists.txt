# The fault lab. `./dev faults` runs all of its scenarios, and these tests run a few short ones.

option(JANUS_TEST_ALL_FAULTS "Run all scenarios of the fault lab; needs an optimised build" OFF)

add_executable(faults_service)
janus_share_program_header(faults_service)
janus_add_sources(faults_service SOURCES service.jan accounts.jan listeners.jan load.jan)
add_executable(faults_tables)
janus_share_program_header(faults_tables)
janus_add_sources(faults_tables SOURCES tables.jan)
add_executable(faults_transactions)
janus_share_program_header(faults_transactions)
janus_add_sources(faults_transactions SOURCES transactions.jan)

set(python python3 -B)
set(lab ${python} "${CMAKE_CURRENT_SOURCE_DIR}/faults.py" --programs "$<TARGET_FILE_DIR:janusc>")
add_test(NAME "${JANUS_TEST_PREFIX}faults/invalid histories are found"
  COMMAND ${python} "${CMAKE_CURRENT_SOURCE_DIR}/history_test.py")
set(jobs 4)
set(is_alone OFF)
if(JANUS_SANITIZE) # A sanitized cluster needs the whole machine to keep up with the workload.
  set(jobs 1)
  set(is_alone ON)
endif()
# Other tests load the machine at the same time, so these check safety and recovery, but not times.
set(short "${JANUS_TEST_PREFIX}faults/short scenarios")
add_test(NAME "${short}"
  COMMAND ${lab} --ignore-times --jobs ${jobs}
          killed_process rejecting_firewall store_restart synchronous_failover)
set(tables "${JANUS_TEST_PREFIX}faults/tables")
add_test(NAME "${tables}" COMMAND ${lab} --kills 2 tables)
set_tests_properties("${short}" "${tables}" PROPERTIES RUN_SERIAL ${is_alone})
if(JANUS_TEST_ALL_FAULTS)
  add_test(NAME "${JANUS_TEST_PREFIX}faults/all scenarios" COMMAND ${lab} --ignore-times)
  set_tests_properties("${JANUS_TEST_PREFIX}faults/all scenarios" PROPERTIES RUN_SERIAL ON)
endif()
get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS faults TIMEOUT 3600 SKIP_RETURN_CODE 77)
