# Checks the project's coding rules, which tidy.sh describes.

set(tidy "${CMAKE_CURRENT_SOURCE_DIR}/tidy.sh")
foreach(check lengths function_lengths folder_sizes names layers parts map architecture libraries
    seams platform shared_tools alignment pipelines leftovers references)
  add_test(NAME "tidy: ${check}" COMMAND "${tidy}" "${PROJECT_SOURCE_DIR}" ${check})
  set_tests_properties("tidy: ${check}" PROPERTIES LABELS tidy TIMEOUT 300)
endforeach()

add_test(NAME "tidy: finds faults"
  COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/tidy_test.sh" "${tidy}" "${CMAKE_CURRENT_BINARY_DIR}/tree")
add_test(NAME "tidy: format" COMMAND "${PROJECT_SOURCE_DIR}/dev" fmt --check)
set_tests_properties("tidy: finds faults" "tidy: format" PROPERTIES
  LABELS tidy TIMEOUT 300 SKIP_RETURN_CODE 77)
