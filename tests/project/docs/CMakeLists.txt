# Checks that the Janus code in the README and the manual compiles and prints the output shown.

if(NOT TARGET janusc OR NOT TARGET janus_runtime)
  return()
endif()

file(GLOB_RECURSE pages CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/docs/*.md")
list(FILTER pages EXCLUDE REGEX "/docs/(decisions|site|tutorial)/[^/]*$")
list(APPEND pages "${PROJECT_SOURCE_DIR}/README.md")
foreach(page IN LISTS pages)
  cmake_path(RELATIVE_PATH page BASE_DIRECTORY "${PROJECT_SOURCE_DIR}" OUTPUT_VARIABLE name)
  add_test(NAME "${JANUS_TEST_PREFIX}${name}"
    COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/fences.sh" "$<TARGET_FILE:janusc>" "${page}")
endforeach()

# The pages of the tutorial build one project, so they are tested together.
file(GLOB tutorial CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/docs/tutorial/*.md")
add_test(NAME "${JANUS_TEST_PREFIX}docs/tutorial"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/fences.sh" "$<TARGET_FILE:janusc>" ${tutorial})
add_test(NAME "${JANUS_TEST_PREFIX}docs/commands of tutorial"
  COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/transcript.py" ${tutorial})
add_test(NAME "${JANUS_TEST_PREFIX}docs/length of the tutorial"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/length.sh" 10000 ${tutorial})

file(GLOB_RECURSE manual CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/docs/*.md")
add_test(NAME "${JANUS_TEST_PREFIX}docs/length of the manual"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/length.sh" 170000 ${manual})
file(GLOB guides CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/docs/guides/*.md")
add_test(NAME "${JANUS_TEST_PREFIX}docs/length of each guide"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/length.sh" --each 2500 ${guides})

foreach(page guides/state.md guides/queries.md guides/operating.md guides/settings.md
    guides/runbook.md tutorial/tour/14-cluster.md)
  add_test(NAME "${JANUS_TEST_PREFIX}docs/commands of ${page}"
    COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/transcript.py"
            "${PROJECT_SOURCE_DIR}/docs/${page}")
endforeach()
add_test(NAME "${JANUS_TEST_PREFIX}docs/modelling simulated"
  COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/modelling.py" 20)
add_test(NAME "${JANUS_TEST_PREFIX}docs/modelling with mistakes"
  COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/modelling.py" 10 --planted)
add_test(NAME "${JANUS_TEST_PREFIX}docs/stop timeouts"
  COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/stop_timeouts.py" "${PROJECT_SOURCE_DIR}")
add_test(NAME "${JANUS_TEST_PREFIX}docs/links"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/links.sh" "${PROJECT_SOURCE_DIR}")
get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES
  LABELS docs
  TIMEOUT 300
  SKIP_RETURN_CODE 77
  ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache")
