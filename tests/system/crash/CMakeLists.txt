# Kills real processes under load. These tests are short runs of `./dev crash`.

add_executable(crash_ledgers)
janus_share_program_header(crash_ledgers)
janus_add_sources(crash_ledgers SOURCES ledgers.jan)

find_package(Threads REQUIRED)
add_executable(crash_proxy proxy.cpp)
janus_own_target(crash_proxy)
target_link_libraries(crash_proxy PRIVATE Threads::Threads)
add_dependencies(crash_ledgers crash_proxy) # crash.py needs both programs

foreach(store sqlite postgresql)
  add_test(NAME "${JANUS_TEST_PREFIX}crash/${store}"
    COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/crash.py"
            --store ${store} --kills 20)
  if(NOT JANUS_SANITIZE OR JANUS_TEST_ALL)
    add_test(NAME "${JANUS_TEST_PREFIX}crash/three nodes on ${store}"
      COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/crash.py"
              --store ${store} --nodes 3 --kills 4 --freeze 5)
  endif()
endforeach()
if(JANUS_TEST_ALL)
  add_test(NAME "${JANUS_TEST_PREFIX}crash/three nodes behind proxies"
    COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/crash.py"
            --nodes 3 --kills 2 --freeze 1 --cut proxy)
endif()
add_test(NAME "${JANUS_TEST_PREFIX}crash/harness"
  COMMAND ${harness} "${PROJECT_SOURCE_DIR}/tests/harness/run_test.py")
get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS crash TIMEOUT 300 SKIP_RETURN_CODE 77)
