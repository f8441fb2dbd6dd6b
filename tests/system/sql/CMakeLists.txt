# Tests `std.sql`. The long form adds more simulations, and a store under constant queries.

foreach(form short long)
  set(test "${JANUS_TEST_PREFIX}sql/${form}")
  add_test(NAME "${test}" COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/databases.py" ${form})
  set_tests_properties("${test}" PROPERTIES LABELS sql TIMEOUT 600 SKIP_RETURN_CODE 77
    ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache")
endforeach()
