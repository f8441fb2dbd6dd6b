# Runs linters on the files that are newer than release 0.2.0; see lint.py.

# The results do not depend on the build, so only the build whose tests have no prefix runs them.
if(JANUS_TEST_PREFIX)
  return()
endif()

foreach(tool clang-tidy flake8 mypy shellcheck)
  add_test(NAME "lint: ${tool}" COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/lint.py"
    "${PROJECT_SOURCE_DIR}" "${CMAKE_BINARY_DIR}" ${tool})
  set_tests_properties("lint: ${tool}" PROPERTIES LABELS lint TIMEOUT 1800 SKIP_RETURN_CODE 77)
endforeach()
# The cost makes CTest start this long test first.
set_tests_properties("lint: clang-tidy" PROPERTIES COST 100)

add_test(NAME "lint: finds planted bugs" COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/lint_test.sh")
set_tests_properties("lint: finds planted bugs" PROPERTIES
  LABELS lint TIMEOUT 300 SKIP_RETURN_CODE 77)
