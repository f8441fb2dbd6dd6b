# Tests the diagnostics of janusc. Each file contains one error, and an error that needs several
# files has a folder. tests/harness/check_diagnostics.sh explains how a case states its
# expectations.

if(NOT TARGET janusc)
  return()
endif()

file(GLOB files CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.jan")
file(GLOB mains CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*/main.jan")
foreach(source IN LISTS files mains)
  string(REGEX REPLACE "(/main)?\\.jan$" "" case "${source}")
  cmake_path(GET case FILENAME name)
  set(test "${JANUS_TEST_PREFIX}ui/${name}")
  add_test(NAME "${test}"
    COMMAND bash "${PROJECT_SOURCE_DIR}/tests/harness/check_diagnostics.sh"
            "$<TARGET_FILE:janusc>" "${case}")
  set_tests_properties("${test}" PROPERTIES LABELS ui TIMEOUT 300)
endforeach()

# Reject a .stderr file whose test case was deleted, because nothing else would notice it.
file(GLOB texts CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.stderr")
foreach(text IN LISTS texts)
  string(REGEX REPLACE "\\.stderr$" "" case "${text}")
  if(NOT EXISTS "${case}.jan" AND NOT EXISTS "${case}/main.jan")
    message(FATAL_ERROR "${text} has no matching test case")
  endif()
endforeach()

add_test(NAME "${JANUS_TEST_PREFIX}ui/registry"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/registry.sh" "${PROJECT_SOURCE_DIR}")
set_tests_properties("${JANUS_TEST_PREFIX}ui/registry" PROPERTIES LABELS ui TIMEOUT 300)
