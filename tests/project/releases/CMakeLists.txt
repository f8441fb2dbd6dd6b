# Checks that the users of earlier releases can follow the changelog to this one. The tests take
# those releases from the history of the repository.

if(NOT TARGET janusc OR NOT TARGET janus-state)
  return()
endif()

function(add_release_test name seconds script)
  set(test "${JANUS_TEST_PREFIX}releases/${name}")
  add_test(NAME "${test}" COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/${script}" ${ARGN})
  set_tests_properties("${test}" PROPERTIES LABELS releases TIMEOUT ${seconds} SKIP_RETURN_CODE 77
    ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache;\
PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}:${PROJECT_SOURCE_DIR}/tests/system/versions")
endfunction()

add_release_test(fixtures 60 fixtures.py)
add_release_test(programs 600 programs.py)
if(JANUS_INSTALL AND NOT JANUS_SANITIZE)
  add_release_test(find_package 300 find_package.py
    "${CMAKE_COMMAND}" "${PROJECT_BINARY_DIR}" "${CMAKE_CXX_COMPILER}" ${PROJECT_VERSION})
endif()
add_release_test(upgrade_cluster 3600 upgrade_cluster.py fae95092a "${CMAKE_CURRENT_BINARY_DIR}")
add_release_test("upgrade_cluster from format 7" 3600
  upgrade_cluster.py e7b0712d "${CMAKE_CURRENT_BINARY_DIR}" --migrates)
