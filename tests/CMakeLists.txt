# Every test is labelled with its folder, as in `ctest -L unit`. A build that runs only some of the
# tests (the presets address, gcc and thread) lists their folders in JANUS_TEST_FOLDERS.

set(JANUS_TEST_FOLDERS "" CACHE STRING "The folders of tests to build; empty for all")
set(JANUS_TEST_SPEC "*" CACHE STRING "Which test cases in C++ to run, in the syntax of Catch2")
set(JANUS_TEST_PREFIX "" CACHE STRING "A prefix for the names of all tests")
set(JANUS_TEST_OPTIMISED "" CACHE STRING "A regular expression for test programs to optimise")
option(JANUS_TEST_ALL "Include the slow tests" OFF)

# Tests are built with -O0, because optimising them takes longer than running them. The libraries
# and the examples follow the build type.
if(NOT JANUS_TEST_ALL)
  set(is_optimised "$<BOOL:$<FILTER:$<TARGET_PROPERTY:NAME>,INCLUDE,^(${JANUS_TEST_OPTIMISED})$>>")
  add_compile_options("$<$<NOT:${is_optimised}>:-O0>"
    $<$<CXX_COMPILER_ID:GNU>:-ffold-simple-inlines>)
endif()

# Sets `result` to the time limit of a test that may take `seconds` in an ordinary build. Sanitizers
# slow a test down several times.
function(janus_time_limit result seconds)
  if(JANUS_SANITIZE)
    math(EXPR seconds "${seconds} * 5")
  endif()
  set(${result} ${seconds} PARENT_SCOPE)
endfunction()

set(folders ${JANUS_TEST_FOLDERS})
if(NOT folders)
  set(folders unit runtime golden names ui run conformance scenarios seed oracle fuzz examples docs
    driver debugging cmake dev tidy simulations soak crash faults net monitoring mixed lsp editors
    foreign sql web api_clients memory_order lint)
  if(NOT JANUS_SANITIZE)
    list(APPEND folders cluster versions releases workflows interruptions)
  endif()
endif()

# Asking for 2.13 would refuse Catch2 3, because the package accepts only its own major version.
janus_require(Catch2 CONFIG PACKAGES catch2 catch-devel catch2)
if(Catch2_VERSION VERSION_LESS 2.13)
  message(FATAL_ERROR "The tests need Catch2 2.13 or later, but found ${Catch2_VERSION}")
endif()
include(Catch)
include(JanusProgramTests)
include(JanusProgramBatches)

# Catch2's own main takes 11 to 20 seconds to compile, so all test programs share one.
janus_folder_sources(harness_sources "${CMAKE_CURRENT_SOURCE_DIR}/harness")
add_library(janus_test_main STATIC ${harness_sources})
janus_own_target(janus_test_main)
janus_omit_debug_info(janus_test_main)
if(NOT JANUS_SANITIZE_TRANSPILER)
  target_compile_options(janus_test_main PRIVATE -fno-sanitize=all)
endif()
target_include_directories(janus_test_main PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/harness")
target_link_libraries(janus_test_main PUBLIC Catch2::Catch2)
# clang reports `__COUNTER__` as an extension, even inside of Catch2's macros.
target_compile_options(janus_test_main PUBLIC $<$<CXX_COMPILER_ID:Clang>:-Wno-c2y-extensions>)

# janus_add_test_program(<target> <label> <source>...): builds an executable with Catch2. Each test
# case becomes a separate CTest test.
function(janus_add_test_program target label)
  set(sources ${ARGN})
  janus_choose_platform(sources)
  add_executable(${target} ${sources})
  janus_own_target(${target})
  janus_compile_together(${target} ${sources})
  target_compile_definitions(${target} PRIVATE JANUS_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
  target_link_libraries(${target} PRIVATE janus_test_main)
  janus_time_limit(timeout 300)
  if(CMAKE_CROSSCOMPILING_EMULATOR)
    set(timeout 1800)
  endif()
  catch_discover_tests(${target}
    TEST_SPEC "${JANUS_TEST_SPEC}"
    TEST_PREFIX "${JANUS_TEST_PREFIX}${label}/"
    PROPERTIES LABELS ${label} TIMEOUT ${timeout} SKIP_REGULAR_EXPRESSION "skipped:")
endfunction()

if(TARGET janus_compiler AND unit IN_LIST folders)
  janus_folder_sources(sources "${CMAKE_CURRENT_SOURCE_DIR}/compiler/unit")
  janus_add_test_program(unit_tests unit ${sources})
  janus_omit_debug_info(unit_tests)
  janus_precompile(unit_tests <catch2.hpp> <chrono> <semantics/analyze.hpp>)
  target_link_libraries(unit_tests PRIVATE janus_compiler fmt::fmt taocpp::pegtl)
endif()
if(TARGET unit_tests AND JANUS_TEST_ALL AND NOT JANUS_SANITIZE_TRANSPILER)
  add_test(NAME "${JANUS_TEST_PREFIX}unit/all_edits" COMMAND unit_tests "workspace: random*")
  set_tests_properties("${JANUS_TEST_PREFIX}unit/all_edits" PROPERTIES LABELS unit TIMEOUT 1800
    ENVIRONMENT JANUS_EDITS=10000)
endif()
if(TARGET janus_runtime AND runtime IN_LIST folders)
  add_subdirectory(runtime)
endif()

# The test `cmake: install` installs this build here.
set(staging "${CMAKE_CURRENT_BINARY_DIR}/project/cmake/work/staging")

# This command runs a Python test that starts nodes. The path of the test follows it.
set(harness python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/harness/run.py"
  "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")

# The other folders have their own CMakeLists.txt.
foreach(folder IN LISTS folders)
  foreach(group compiler language runtime system tools project)
    if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${group}/${folder}/CMakeLists.txt")
      add_subdirectory(${group}/${folder})
    endif()
  endforeach()
endforeach()
