# Tests the six programs of the original Janus page, exactly as printed there (NAME.jan).
# NAME_names.jan defines the names that a program leaves undefined, and NAME_main.jan runs it.

file(GLOB mains CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*_main.jan")
foreach(main IN LISTS mains)
  string(REPLACE "_main.jan" "" stem "${main}")
  cmake_path(GET stem FILENAME name)
  set(files "${stem}_main.jan" "${stem}.jan" "${stem}_names.jan")
  janus_add_program_test("seed/${name}" seed ${files})
  add_test(NAME "${JANUS_TEST_PREFIX}seed/${name} is checked" COMMAND janus::janusc check ${files})
  set_tests_properties("${JANUS_TEST_PREFIX}seed/${name} is checked" PROPERTIES LABELS seed)
  # If the original programs are next to the repository, check that our copies match them.
  set(original "${PROJECT_SOURCE_DIR}/../shared/seed/${name}.jan")
  if(EXISTS "${original}")
    add_test(NAME "${JANUS_TEST_PREFIX}seed/${name} is verbatim"
      COMMAND ${CMAKE_COMMAND} -E compare_files "${original}" "${stem}.jan")
    set_tests_properties("${JANUS_TEST_PREFIX}seed/${name} is verbatim" PROPERTIES LABELS seed)
  endif()
endforeach()
