# Checks that the examples print what their comments expect, and that the demo loses no acknowledged
# write.

if(NOT TARGET demo)
  return()
endif()

add_test(NAME "${JANUS_TEST_PREFIX}examples/deployment on three nodes"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/shop.sh" "$<TARGET_FILE:shop>")
add_test(NAME "${JANUS_TEST_PREFIX}examples/counter"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/expected_output.sh" "$<TARGET_FILE:counter>"
          "${PROJECT_SOURCE_DIR}/examples/counter/main.jan")
foreach(example chat job_queue kv_store)
  add_test(NAME "${JANUS_TEST_PREFIX}examples/${example}"
    COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/${example}.py")
endforeach()
add_test(NAME "${JANUS_TEST_PREFIX}examples/mixed_cpp"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/expected_output.sh" "$<TARGET_FILE:mixed_cpp>"
          "${PROJECT_SOURCE_DIR}/examples/mixed_cpp/main.cpp")
add_test(NAME "${JANUS_TEST_PREFIX}examples/demo"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/demo_output.sh" "$<TARGET_FILE:demo>")
add_test(NAME "${JANUS_TEST_PREFIX}examples/demo survives kill -9"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/kill_demo.sh" "$<TARGET_FILE:demo>" 20)
add_test(NAME "${JANUS_TEST_PREFIX}examples/the job board of the benchmarks is valid"
  COMMAND janusc check -Werror "${PROJECT_SOURCE_DIR}/tests/bench/edit/job_board/main.jan")
add_test(NAME "${JANUS_TEST_PREFIX}examples/wallet"
  COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/wallet.py")
add_test(NAME "${JANUS_TEST_PREFIX}examples/agent"
  COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/agent.py")
add_test(NAME "${JANUS_TEST_PREFIX}examples/marketplace"
  COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/marketplace.py")
add_test(NAME "${JANUS_TEST_PREFIX}examples/marketplace sign-in"
  COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/marketplace_sign_in.py")
add_test(NAME "${JANUS_TEST_PREFIX}examples/marketplace writes"
  COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/marketplace_writes.py")
add_test(NAME "${JANUS_TEST_PREFIX}examples/marketplace writes on three nodes"
  COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/marketplace_writes.py" cluster)
foreach(engine sqlite postgresql)
  add_test(NAME "${JANUS_TEST_PREFIX}examples/conduit ${engine}"
    COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/conduit.py" ${engine})
endforeach()
foreach(kills 2 50)
  add_test(NAME "${JANUS_TEST_PREFIX}examples/conduit ${kills} kills"
    COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/conduit_kills.py" ${kills})
endforeach()
add_test(NAME "${JANUS_TEST_PREFIX}examples/game_server kills"
  COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/world_kills.py" 60 3)
if(NOT JANUS_SANITIZE)
  add_test(NAME "${JANUS_TEST_PREFIX}examples/marketplace simulated"
    COMMAND janusc test --sim --nodes 3 --faults all,no-failover --seeds 10 --time 2h
    WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}/examples/marketplace")
  add_test(NAME "${JANUS_TEST_PREFIX}examples/wallet simulated"
    COMMAND janusc test --sim --nodes 3 --faults all --seeds 30 --time 1h
            "${PROJECT_SOURCE_DIR}/examples/wallet/main.jan")
  add_test(NAME "${JANUS_TEST_PREFIX}examples/job_queue simulated"
    COMMAND janusc test --sim --nodes 3 --faults all,no-failover --seeds 20 --time 1h
            "${PROJECT_SOURCE_DIR}/examples/job_queue/main.jan")
  add_test(NAME "${JANUS_TEST_PREFIX}examples/conduit simulated"
    COMMAND janusc test --sim --nodes 3 --faults all,no-failover --seeds 10 --time 2h
    WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}/examples/conduit")
endif()
get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS run TIMEOUT 300 SKIP_RETURN_CODE 77)
set_tests_properties("${JANUS_TEST_PREFIX}examples/conduit 50 kills" PROPERTIES TIMEOUT 1200)
