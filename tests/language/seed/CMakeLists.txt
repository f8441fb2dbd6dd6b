# Tests the six programs of the original Janus page, exactly as printed there (NAME.jan).
# NAME_names.jan defines the names that a program leaves undefined, and NAME_main.jan runs it.
# SHA256SUMS has the checksums of the originals, so that no edit or formatter changes them.

file(GLOB mains CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*_main.jan")
foreach(main IN LISTS mains)
  string(REPLACE "_main.jan" "" stem "${main}")
  cmake_path(GET stem FILENAME name)
  set(files "${stem}_main.jan" "${stem}.jan" "${stem}_names.jan")
  janus_add_program_test("seed/${name}" seed ${files})
  add_test(NAME "${JANUS_TEST_PREFIX}seed/${name} is checked" COMMAND janus::janusc check ${files})
  set_tests_properties("${JANUS_TEST_PREFIX}seed/${name} is checked" PROPERTIES LABELS seed)
  file(STRINGS SHA256SUMS checksum REGEX "  ${name}\\.jan$")
  add_test(NAME "${JANUS_TEST_PREFIX}seed/${name} is verbatim"
    COMMAND ${CMAKE_COMMAND} -E sha256sum "${name}.jan"
    WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}")
  set_tests_properties("${JANUS_TEST_PREFIX}seed/${name} is verbatim" PROPERTIES LABELS seed
    PASS_REGULAR_EXPRESSION "^${checksum}\n")
endforeach()
