# What janusc writes, as a reader sees it: NAME.jan beside NAME.jan.hpp and NAME.jan.cpp (with
# --no-line; lines_*.jan with #line). `JANUS_BLESS=1 ctest -L golden` rewrites them. Each golden
# is also compiled, so that none can rot. The files in the subfolders come from examples/.

add_executable(golden_tests "${CMAKE_CURRENT_SOURCE_DIR}/golden_test.cpp")
janus_own_target(golden_tests)
target_compile_definitions(golden_tests PRIVATE
  JANUS_GOLDEN_DIR="${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(golden_tests PRIVATE janus_test_main janus_compiler)
catch_discover_tests(golden_tests
  TEST_PREFIX "${JANUS_TEST_PREFIX}golden/"
  PROPERTIES LABELS golden TIMEOUT 300)

add_test(NAME "${JANUS_TEST_PREFIX}golden/library_defaults"
  COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/library_defaults.py" "${PROJECT_SOURCE_DIR}")
set_tests_properties("${JANUS_TEST_PREFIX}golden/library_defaults" PROPERTIES
  LABELS golden TIMEOUT 300)

if(NOT TARGET janus_runtime)
  return()
endif()
file(GLOB_RECURSE goldens CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.jan.cpp")
foreach(golden IN LISTS goldens)
  cmake_path(GET golden PARENT_PATH folder)
  cmake_path(RELATIVE_PATH golden OUTPUT_VARIABLE name)
  string(REPLACE ".jan.cpp" "" name "${name}")
  set(test "${JANUS_TEST_PREFIX}golden/${name} compiles")
  add_test(NAME "${test}" COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -fsyntax-only
    -Wall -Wextra -Wpedantic -Wconversion -Wshadow -Wno-unused-private-field -Werror
    -I "${folder}" -I "${JANUS_INCLUDE_FOLDER}" "${golden}")
  set_tests_properties("${test}" PROPERTIES LABELS golden TIMEOUT 300)
endforeach()
