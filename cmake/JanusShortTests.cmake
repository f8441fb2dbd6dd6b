# With JANUS_SHORT_TESTS, `cmake --build` and `ctest` skip the same tests as a plain `./dev test`.
# The lists in tests/ decide that. A script reads them, because CMake's regular expressions cannot.

set(ctest_settings "${PROJECT_BINARY_DIR}/CTestCustom.cmake")
if(NOT JANUS_SHORT_TESTS)
  file(REMOVE "${ctest_settings}")
  return()
endif()

find_program(JANUS_PYTHON python3)
if(NOT JANUS_PYTHON)
  message(FATAL_ERROR "The tests need python3. Install it, or pass -DBUILD_TESTING=OFF.")
endif()
set(script "${PROJECT_SOURCE_DIR}/cmake/dev/run_tests.py")
set(long_tests "${PROJECT_SOURCE_DIR}/tests/long_tests.txt")
set(not_in_ci "${PROJECT_SOURCE_DIR}/tests/not_in_ci.txt")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${long_tests}" "${not_in_ci}")

# Excludes the targets below `directory` from the default build, except the programs of short tests.
function(janus_build_only_short_tests directory)
  get_property(targets DIRECTORY "${directory}" PROPERTY BUILDSYSTEM_TARGETS)
  set(programs "")
  foreach(target IN LISTS targets)
    get_target_property(type ${target} TYPE)
    if(type STREQUAL "EXECUTABLE")
      list(APPEND programs ${target})
    else() # A program that needs this target still builds it.
      set_target_properties(${target} PROPERTIES EXCLUDE_FROM_ALL ON)
    endif()
  endforeach()
  if(programs)
    execute_process(COMMAND "${JANUS_PYTHON}" "${script}" excluded-programs dev
      --without "${long_tests}" --without "${not_in_ci}" --programs ${programs}
      OUTPUT_VARIABLE excluded COMMAND_ERROR_IS_FATAL ANY)
    set_property(TARGET ${excluded} PROPERTY EXCLUDE_FROM_ALL ON)
  endif()
  get_property(children DIRECTORY "${directory}" PROPERTY SUBDIRECTORIES)
  foreach(child IN LISTS children)
    janus_build_only_short_tests("${child}")
  endforeach()
endfunction()
janus_build_only_short_tests("${PROJECT_SOURCE_DIR}/tests")
if(JANUS_BUILD_EXAMPLES)
  janus_build_only_short_tests("${PROJECT_SOURCE_DIR}/examples")
endif()

# CTest reads this file at each start, when the test cases of the built programs are known.
file(CONFIGURE OUTPUT "${ctest_settings}" @ONLY CONTENT [[
if(NOT DEFINED ENV{JANUS_LISTS_TESTS})
  execute_process(COMMAND "@JANUS_PYTHON@" "@script@" excluded-tests "@PROJECT_BINARY_DIR@"
    --without "@long_tests@" --without "@not_in_ci@"
    OUTPUT_VARIABLE CTEST_CUSTOM_TESTS_IGNORE COMMAND_ERROR_IS_FATAL ANY)
endif()
]])
