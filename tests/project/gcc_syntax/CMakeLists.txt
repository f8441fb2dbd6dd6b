# Janus is installed with g++, but CI builds it with clang. These tests let g++ check the sources of
# an installation without generating code, which takes a fraction of the time of a release build.

if(NOT JANUS_PRECOMPILES_CODE OR JANUS_SANITIZE)
  return()
endif()

foreach(folder runtime-lib transpiler)
  set(test "${JANUS_TEST_PREFIX}gcc_syntax/${folder}")
  add_test(NAME "${test}" COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/check.py"
    "${CMAKE_BINARY_DIR}/compile_commands.json" ${folder})
  # The cost makes CTest start these long tests first.
  set_tests_properties("${test}" PROPERTIES LABELS gcc_syntax TIMEOUT 1800 COST 100)
endforeach()
