# janusc as its users call it: bad input, files written and not written, the build cache.

if(NOT TARGET janusc)
  return()
endif()

function(janus_add_driver_test name)
  set(test "${JANUS_TEST_PREFIX}driver/${name}")
  add_test(NAME "${test}"
    COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh" "$<TARGET_FILE:janusc>")
  set_tests_properties("${test}" PROPERTIES LABELS driver TIMEOUT 300)
endfunction()

janus_add_driver_test(bad_input)
janus_add_driver_test(command_line)
janus_add_driver_test(compile)
janus_add_driver_test(explain)
janus_add_driver_test(fmt)
if(TARGET janus_runtime)
  janus_add_driver_test(run)
  janus_add_driver_test(test)
  janus_add_driver_test(cache)
  janus_add_driver_test(watch)
  janus_add_driver_test(nodes)
  janus_add_driver_test(state)
  if(NOT JANUS_SANITIZE)
    janus_add_driver_test(modes)
  endif()
endif()
