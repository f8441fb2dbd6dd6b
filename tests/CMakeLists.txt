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

set(folders ${JANUS_TEST_FOLDERS})
if(NOT folders)
  set(folders unit runtime golden names ui run conformance scenarios seed oracle fuzz examples docs
    driver debugging cmake dev tidy simulations soak crash faults net monitoring mixed lsp editors)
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
if(NOT JANUS_SANITIZE_TRANSPILER)
  target_compile_options(janus_test_main PRIVATE -fno-sanitize=all)
endif()
target_include_directories(janus_test_main PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/harness")
target_link_libraries(janus_test_main PUBLIC Catch2::Catch2)

# janus_add_test_folder(<path> <header> <library>...): builds one executable from all sources of
# tests/<path>, with <header> precompiled. Each test case becomes a separate CTest test.
function(janus_add_test_folder path header)
  cmake_path(GET path FILENAME folder)
  janus_folder_sources(sources "${CMAKE_CURRENT_SOURCE_DIR}/${path}")
  list(FILTER sources EXCLUDE REGEX "/runtime/(simulations|soak)/[^/]*$")
  janus_choose_platform(sources)
  if(NOT folder IN_LIST folders OR NOT sources)
    return()
  endif()
  add_executable(${folder}_tests ${sources})
  janus_own_target(${folder}_tests)
  janus_precompile(${folder}_tests <catch2.hpp> <chrono> ${header})
  janus_compile_together(${folder}_tests ${sources})
  target_compile_definitions(${folder}_tests PRIVATE JANUS_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
  target_link_libraries(${folder}_tests PRIVATE janus_test_main ${ARGN})
  set(timeout 120)
  if(CMAKE_CROSSCOMPILING_EMULATOR)
    set(timeout 1800)
  endif()
  catch_discover_tests(${folder}_tests
    TEST_SPEC "${JANUS_TEST_SPEC}"
    TEST_PREFIX "${JANUS_TEST_PREFIX}${folder}/"
    PROPERTIES LABELS ${folder} TIMEOUT ${timeout} SKIP_REGULAR_EXPRESSION "skipped:")
endfunction()

if(TARGET janus_compiler)
  janus_add_test_folder(compiler/unit <semantics/analyze.hpp>
    janus_compiler fmt::fmt taocpp::pegtl)
endif()
if(TARGET unit_tests AND JANUS_TEST_ALL AND NOT JANUS_SANITIZE_TRANSPILER)
  add_test(NAME "${JANUS_TEST_PREFIX}unit/all_edits" COMMAND unit_tests "workspace: random*")
  set_tests_properties("${JANUS_TEST_PREFIX}unit/all_edits" PROPERTIES LABELS unit TIMEOUT 1800
    ENVIRONMENT JANUS_EDITS=10000)
endif()
if(TARGET janus_runtime)
  janus_add_test_folder(runtime <janus/actor.hpp> janus_runtime fmt::fmt SQLite3::SQLite3
    OpenSSL::SSL absl::time_zone)
endif()
if(TARGET runtime_tests)
  janus_compile_as_one(actors runtime/core/actor runtime/core/message runtime/core/scheduler
    runtime/core/task runtime/core/supervision runtime/core/observe)
  janus_compile_as_one(values runtime/core/values runtime/core/codec runtime/stdlib)
  janus_compile_as_one(grains runtime/grains runtime/core/node runtime/admin runtime/program)
  janus_compile_as_one(cluster runtime/cluster runtime/sim runtime/core/wire runtime/net)
  janus_compile_as_one(queries runtime/grains/query)
  janus_compile_as_one(asio runtime/net/asio)
  janus_compile_as_one(rebalancing runtime/cluster/rebalancing)
  target_link_libraries(runtime_tests PRIVATE janus_private_headers)
endif()

# The other folders have their own CMakeLists.txt.
foreach(folder IN LISTS folders)
  foreach(group compiler language runtime system tools project)
    if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${group}/${folder}/CMakeLists.txt")
      add_subdirectory(${group}/${folder})
    endif()
  endforeach()
endforeach()
