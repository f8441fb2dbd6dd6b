# Tests janusc from the command line: invalid input, the files that it writes, and the build cache.

if(NOT TARGET janusc)
  return()
endif()

function(janus_add_driver_test name)
  set(test "${JANUS_TEST_PREFIX}driver/${name}")
  add_test(NAME "${test}"
    COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh" "$<TARGET_FILE:janusc>")
  janus_time_limit(timeout 900)
  set_tests_properties("${test}" PROPERTIES LABELS driver TIMEOUT ${timeout})
endfunction()

janus_add_driver_test(bad_input)
janus_add_driver_test(command_line)
janus_add_driver_test(compile)
janus_add_driver_test(doc)
janus_add_driver_test(explain)
janus_add_driver_test(fmt)
janus_add_driver_test(guessed_names)
janus_add_driver_test(import_assumptions)
janus_add_driver_test(linked_modules)
set_tests_properties("${JANUS_TEST_PREFIX}driver/linked_modules"
  PROPERTIES ENVIRONMENT "CXX=${CMAKE_CXX_COMPILER}")
janus_add_driver_test(project_file)
janus_add_driver_test(packages)
janus_add_driver_test(git_packages)
if(TARGET janus_runtime)
  janus_add_driver_test(run)
  janus_add_driver_test(test)
  janus_add_driver_test(build)
  janus_add_driver_test(components)
  janus_add_driver_test(new)
  janus_add_driver_test(doctor)
  janus_add_driver_test(lazy_shutdown)
  janus_add_driver_test(cache)
  janus_add_driver_test(instances)
  janus_add_driver_test(watch)
  janus_add_driver_test(nodes)
  janus_add_driver_test(simulator)
  janus_add_driver_test(handler_crashes)
  add_test(NAME "${JANUS_TEST_PREFIX}driver/handler_crashes_in_a_cluster"
    COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/handler_crashes.sh" "$<TARGET_FILE:janusc>" 20)
  set_tests_properties("${JANUS_TEST_PREFIX}driver/handler_crashes"
    "${JANUS_TEST_PREFIX}driver/handler_crashes_in_a_cluster" PROPERTIES LABELS driver
    ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache")
  janus_add_driver_test(state)
  janus_add_driver_test(secrets)
  janus_add_driver_test(settings)
  janus_add_driver_test(stored_errors)
  # These share the build cache of the manual's tests, which has the precompiled header.
  set_tests_properties("${JANUS_TEST_PREFIX}driver/secrets" "${JANUS_TEST_PREFIX}driver/settings"
    "${JANUS_TEST_PREFIX}driver/stored_errors"
    PROPERTIES ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache")
  janus_add_driver_test(failures)
  set(samples_stacks 0)
  if(CMAKE_SYSTEM_NAME STREQUAL "Linux" AND NOT JANUS_POSIX_FALLBACK AND JANUS_BACKTRACE_OBJECTS)
    set(samples_stacks 1)
  endif()
  set_tests_properties("${JANUS_TEST_PREFIX}driver/failures" PROPERTIES ENVIRONMENT
    "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache;SAMPLES_STACKS=${samples_stacks}")
  janus_add_driver_test(reminders)
  janus_add_driver_test(schedules)
  janus_add_driver_test(time_zones)
  janus_add_driver_test(expiry)
  janus_add_driver_test(posts)
  janus_add_driver_test(keys)
  janus_add_driver_test(post_limits)
  set_tests_properties("${JANUS_TEST_PREFIX}driver/keys" "${JANUS_TEST_PREFIX}driver/post_limits"
    PROPERTIES ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache")
  janus_add_driver_test(metrics)
  add_test(NAME "${JANUS_TEST_PREFIX}driver/buffered_io"
    COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/buffered_io.py" "$<TARGET_FILE:janusc>")
  set_tests_properties("${JANUS_TEST_PREFIX}driver/buffered_io"
    PROPERTIES LABELS driver TIMEOUT 1800)
  if(NOT JANUS_SANITIZE)
    janus_add_driver_test(versions)
    janus_add_driver_test(stored_enums)
    janus_add_driver_test(changed_fields)
    janus_add_driver_test(message_schemas)
    janus_add_driver_test(bad_disks)
    janus_add_driver_test(modes)
    janus_add_driver_test(native_code)
    janus_add_driver_test(native_changes)
    janus_add_driver_test(native_modes)
    foreach(rounds 1 20)
      set(test "${JANUS_TEST_PREFIX}driver/edits ${rounds}")
      add_test(NAME "${test}"
        COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/edits.py" ${rounds} "$<TARGET_FILE:janusc>")
      set_tests_properties("${test}" PROPERTIES LABELS driver TIMEOUT 900)
    endforeach()
    janus_add_driver_test(package_programs)
    foreach(test loop_scaling pool_scaling post_scaling)
      janus_add_driver_test(${test})
      set_tests_properties("${JANUS_TEST_PREFIX}driver/${test}" PROPERTIES SKIP_RETURN_CODE 77)
    endforeach()
    janus_add_driver_test(upgraded_values)
    janus_add_driver_test(stored_types)
    janus_add_driver_test(store_fit)
    janus_add_driver_test(unknown_fields)
    janus_add_driver_test(upgraded_queries)
    janus_add_driver_test(rehearsal)
    janus_add_driver_test(rehearsal_wallet)
    janus_add_driver_test(rehearsed_outcomes)
    janus_add_driver_test(workflow_advice)
    janus_add_driver_test(workflow_schemas)
    janus_add_driver_test(workflow_upgrades)
    set_tests_properties("${JANUS_TEST_PREFIX}driver/upgraded_values"
      "${JANUS_TEST_PREFIX}driver/rehearsal" "${JANUS_TEST_PREFIX}driver/rehearsal_wallet"
      "${JANUS_TEST_PREFIX}driver/stored_types" "${JANUS_TEST_PREFIX}driver/upgraded_queries"
      "${JANUS_TEST_PREFIX}driver/unknown_fields" "${JANUS_TEST_PREFIX}driver/workflow_upgrades"
      "${JANUS_TEST_PREFIX}driver/rehearsed_outcomes"
      "${JANUS_TEST_PREFIX}driver/workflow_advice" "${JANUS_TEST_PREFIX}driver/store_fit"
      PROPERTIES ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache")
    set_property(TEST "${JANUS_TEST_PREFIX}driver/rehearsal"
      APPEND PROPERTY ENVIRONMENT "PLANTED_BUGS=$<BOOL:${JANUS_PLANTED_BUGS}>")
  endif()
endif()
