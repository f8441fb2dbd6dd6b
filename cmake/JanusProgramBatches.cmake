# Compiles test programs in batches. A program takes several seconds to compile by itself, but less
# than one second when 60 programs share a C++ file.

# _janus_add_program_batch(<label> <harness> <number> <program>...): builds one executable, whose
# first argument selects the program to run.
function(_janus_add_program_batch label harness number)
  set(target ${label}_${number})
  set(inclusions "")
  set(choices "")
  janus_time_limit(timeout 300)
  foreach(program IN LISTS ARGN)
    string(REGEX REPLACE "\\.jan$" "" name "${program}")
    string(REPLACE "/" "::" space "${name}")
    string(APPEND inclusions "#include \"${program}.cpp\"\n")
    string(APPEND choices "        {\"${name}\", [](int count, char** words) {\n"
      "             return janus::run_program(count, words, \"${name}\", &${space}::main_);\n"
      "         }},\n")
    set(test "${JANUS_TEST_PREFIX}${label}/${name}")
    add_test(NAME "${test}"
      COMMAND bash "${PROJECT_SOURCE_DIR}/tests/harness/${harness}" --program
              "$<TARGET_FILE:${target}>" "${name}" "${CMAKE_CURRENT_SOURCE_DIR}/${program}")
    set_tests_properties("${test}" PROPERTIES LABELS ${label} TIMEOUT ${timeout}
      ENVIRONMENT "JANUS_STORE=memory")
    if(JANUS_TEST_ALL AND NOT JANUS_SANITIZE AND harness STREQUAL "run_program.sh")
      janus_add_program_test("${label}/${name} by janusc run" ${label}
        "${CMAKE_CURRENT_SOURCE_DIR}/${program}" --module-root "${CMAKE_CURRENT_SOURCE_DIR}")
    endif()
  endforeach()
  configure_file("${PROJECT_SOURCE_DIR}/tests/harness/batch.cpp.in" "${target}.cpp" @ONLY)
  add_executable(${target} "${CMAKE_CURRENT_BINARY_DIR}/${target}.cpp")
  janus_own_target(${target})
  janus_share_program_header(${target})
  # g++ treats the included files as headers, and warns that other files could see their lambdas.
  # The second option is the one that janus_add_sources() sets for the included files.
  target_compile_options(${target} PRIVATE
    $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>
    $<$<CXX_COMPILER_ID:Clang>:-Wno-unused-private-field>)
  janus_add_sources(${target} SOURCES ${ARGN} NO_MAIN)
  list(TRANSFORM ARGN PREPEND "${CMAKE_CURRENT_BINARY_DIR}/${target}_janus/" OUTPUT_VARIABLE units)
  list(TRANSFORM units APPEND ".cpp")
  set_source_files_properties(${units} PROPERTIES HEADER_FILE_ONLY ON)
endfunction()

# janus_add_program_batches(<label> [HARNESS <script>] <program>...): adds a test for each program.
# A program is a single file with a `main`, relative to the current folder, and its comments give
# the expected output. HARNESS names the script in tests/harness that compares the output (default:
# run_program.sh).
function(janus_add_program_batches label)
  cmake_parse_arguments(PARSE_ARGV 1 batch "" HARNESS "")
  set(programs ${batch_UNPARSED_ARGUMENTS})
  if(NOT batch_HARNESS)
    set(batch_HARNESS run_program.sh)
  endif()
  list(SORT programs)
  set(number 0)
  while(programs)
    list(LENGTH programs length)
    if(length GREATER 60)
      set(length 60)
    endif()
    list(SUBLIST programs 0 ${length} batch)
    list(REMOVE_ITEM programs ${batch})
    math(EXPR number "${number} + 1")
    _janus_add_program_batch(${label} ${batch_HARNESS} ${number} ${batch})
  endwhile()
endfunction()
