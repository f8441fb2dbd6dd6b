# Tries every name that generated code uses as the name of each kind of declaration.

if(NOT TARGET janusc)
  return()
endif()

add_test(NAME "${JANUS_TEST_PREFIX}names/clashes"
  COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/clashes.py" "$<TARGET_FILE:janusc>"
    "${CMAKE_CXX_COMPILER}" "${JANUS_INCLUDE_FOLDER}")
set_tests_properties("${JANUS_TEST_PREFIX}names/clashes" PROPERTIES LABELS names TIMEOUT 600)
