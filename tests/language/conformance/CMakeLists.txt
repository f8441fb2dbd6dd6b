# These programs check the rules of the language. Each folder is named after a page of
# docs/reference/language, or after docs/reference/library.md or diagnostics.md. A program's
# comments give its expected output; see tests/harness/run_program.sh.
#
#   PAGE/NAME.jan        a program that is compiled in a batch with others
#   PAGE/NAME/main.jan   a program of several files, or of statements only; `janusc run` runs it
#   PAGE/bad_NAME.jan    an invalid program, whose comments give the expected diagnostics (see
#                        tests/harness/check_diagnostics.sh); also PAGE/bad_NAME/main.jan
#
# `ctest -R conformance/traits` runs one folder. The folder `programs` holds complete, realistic
# programs.

if(NOT TARGET janusc OR NOT TARGET janus_runtime)
  return()
endif()

set(root "${CMAKE_CURRENT_SOURCE_DIR}")

function(janus_add_fault_test name)
  set(test "${JANUS_TEST_PREFIX}conformance/${name}")
  add_test(NAME "${test}" COMMAND bash "${PROJECT_SOURCE_DIR}/tests/harness/check_diagnostics.sh"
    "$<TARGET_FILE:janusc>" "${root}/${name}")
  set_tests_properties("${test}" PROPERTIES LABELS conformance TIMEOUT 300
    ENVIRONMENT "JANUS_ANNOTATIONS_ONLY=1")
endfunction()

file(GLOB programs CONFIGURE_DEPENDS RELATIVE "${root}" "${root}/*/*.jan")
foreach(program IN LISTS programs)
  cmake_path(GET program FILENAME name)
  if(name MATCHES "^bad_")
    list(REMOVE_ITEM programs "${program}")
    string(REGEX REPLACE "\\.jan$" "" case "${program}")
    janus_add_fault_test("${case}")
  endif()
endforeach()
janus_add_program_batches(conformance ${programs})

file(GLOB mains CONFIGURE_DEPENDS RELATIVE "${root}" "${root}/*/*/main.jan")
foreach(main IN LISTS mains)
  cmake_path(GET main PARENT_PATH name)
  if(name MATCHES "/bad_")
    janus_add_fault_test("${name}")
  else()
    file(GLOB others CONFIGURE_DEPENDS "${root}/${name}/*.jan")
    list(REMOVE_ITEM others "${root}/${main}")
    if(NOT name MATCHES "sibling")
      set(others "")
    endif()
    janus_add_program_test("conformance/${name}" conformance "${root}/${main}" ${others})
  endif()
endforeach()
