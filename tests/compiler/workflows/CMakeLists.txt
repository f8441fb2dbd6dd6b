# Random workflows must do what the same code does as a plain function.
if(NOT TARGET janusc OR NOT TARGET janus_runtime)
  return()
endif()

function(janus_add_random_workflows name first count runs)
  set(test "${JANUS_TEST_PREFIX}workflows/${name}")
  add_test(NAME "${test}" COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/random_workflows.sh"
    "$<TARGET_FILE:janusc>" ${first} ${count} ${runs})
endfunction()

janus_add_random_workflows(random 1 5 2)
janus_add_random_workflows(more_random 1000 100 5)

add_test(NAME "${JANUS_TEST_PREFIX}workflows/forms"
  COMMAND janusc test --sim --seeds 5 "${CMAKE_CURRENT_SOURCE_DIR}/forms.jan")
add_test(NAME "${JANUS_TEST_PREFIX}workflows/slow_commits" COMMAND janusc test --sim --seeds 20
  --inject store "${CMAKE_CURRENT_SOURCE_DIR}/slow_commits.jan")
add_test(NAME "${JANUS_TEST_PREFIX}workflows/crossings" COMMAND janusc test --sim --nodes 3
  --faults none --seeds 2 --time 1h "${CMAKE_CURRENT_SOURCE_DIR}/crossings.jan")
add_test(NAME "${JANUS_TEST_PREFIX}workflows/libraries" COMMAND janusc test --sim --seeds 5
  WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}/libraries/shop")

function(janus_add_upgrade_test name script)
  add_test(NAME "${JANUS_TEST_PREFIX}workflows/${name}" COMMAND python3 -B
    "${CMAKE_CURRENT_SOURCE_DIR}/upgrades/${script}.py" "$<TARGET_FILE:janusc>" ${ARGN})
endfunction()

janus_add_upgrade_test(refactorings refactorings)
janus_add_upgrade_test(random_edits random_edits 0 100)
janus_add_upgrade_test(unproven_edits random_edits 0 25 --trust-unrefused)
janus_add_upgrade_test(more_random_edits random_edits 1000 1500)
janus_add_upgrade_test(real_releases real_programs 0 10)

get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS workflows TIMEOUT 900
  ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache")
