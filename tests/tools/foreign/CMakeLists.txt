# Tests C libraries, grafts and stand-ins with the real sqlite3, zlib and Zig.

if(NOT TARGET janusc OR NOT TARGET janus_runtime)
  return()
endif()

janus_time_limit(timeout 600)
foreach(name awaiters c_libraries c_variables callers cpp_types stand_ins without_zig
    graft_calls graft_builds)
  add_test(NAME "${JANUS_TEST_PREFIX}foreign/${name}"
    COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh" "$<TARGET_FILE:janusc>")
  set_tests_properties("${JANUS_TEST_PREFIX}foreign/${name}" PROPERTIES
    LABELS foreign TIMEOUT ${timeout} SKIP_RETURN_CODE 77
    ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache")
endforeach()
