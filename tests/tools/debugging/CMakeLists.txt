# Tests a gdb session. Sanitizer builds skip it, because their core files would be too large.

if(TARGET janusc AND TARGET janus_runtime AND NOT JANUS_SANITIZE)
  set(test "${JANUS_TEST_PREFIX}debugging/gdb")
  add_test(NAME "${test}"
    COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/gdb.sh" "$<TARGET_FILE:janusc>")
  set_tests_properties("${test}" PROPERTIES
    LABELS debugging TIMEOUT 300 SKIP_RETURN_CODE 77)
endif()
