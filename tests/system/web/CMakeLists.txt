# Tests regular expressions, passwords, tokens, wrappers, server-sent events and stand-ins for HTTP
# services: on real threads, in the simulator, and with jose, oidc-provider and Chromium.

add_executable(web_service)
janus_own_target(web_service)
janus_add_sources(web_service SOURCES service.jan PROGRAM)
janus_share_program_header(web_service)

set(here "${CMAKE_CURRENT_SOURCE_DIR}")
file(GLOB programs CONFIGURE_DEPENDS "${here}/*_test.jan")
add_test(NAME "${JANUS_TEST_PREFIX}web/library" COMMAND janusc test ${programs})
add_test(NAME "${JANUS_TEST_PREFIX}web/library simulated"
  COMMAND janusc test --sim --nodes 2 --seeds 2 --time 2h --faults yield,wake ${programs})
# The second test then finds the program in the cache.
set_tests_properties("${JANUS_TEST_PREFIX}web/library simulated" PROPERTIES
  DEPENDS "${JANUS_TEST_PREFIX}web/library")
add_test(NAME "${JANUS_TEST_PREFIX}web/parallel"
  COMMAND bash "${here}/parallel.sh" "$<TARGET_FILE:janusc>")
if(NOT JANUS_SANITIZE) # A sanitizer cannot be linked statically, and needs much memory.
  add_test(NAME "${JANUS_TEST_PREFIX}web/peers"
    COMMAND bash "${here}/peers.sh" "$<TARGET_FILE_DIR:janusc>" "${CMAKE_CURRENT_BINARY_DIR}/npm")
  add_test(NAME "${JANUS_TEST_PREFIX}web/chat"
    COMMAND bash "${here}/../net/with_node.sh" "$<TARGET_FILE_DIR:janusc>" "${here}/chat.js")
  add_test(NAME "${JANUS_TEST_PREFIX}web/linking"
    COMMAND bash "${here}/linking.sh" "$<TARGET_FILE:janusc>" "$<TARGET_FILE:janus-state>")
endif()
get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS net TIMEOUT 300 SKIP_RETURN_CODE 77
  ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache")
