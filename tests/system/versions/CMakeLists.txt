# Hands stores with pending work from one version of a program, or of Janus, to another.

foreach(name frozen_formats other_formats stranded_work changed_tables
    "format_migration sqlite" "format_migration postgresql"
    "renames sqlite" "renames postgresql")
  separate_arguments(words UNIX_COMMAND "${name}")
  list(POP_FRONT words script)
  set(test "${JANUS_TEST_PREFIX}versions/${name}")
  add_test(NAME "${test}" COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/${script}.py" ${words})
  set_tests_properties("${test}" PROPERTIES LABELS cluster TIMEOUT 600 SKIP_RETURN_CODE 77
    ENVIRONMENT
    "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache;PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}")
endforeach()
