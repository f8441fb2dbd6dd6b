# Builds and runs Janus programs, and compares their output with their comments. Single-file
# programs are compiled in batches. statements_only.jan, programs that import files, and folders go
# through `janusc run`, whose cache is in the build tree. A folder with a main.jan is one program of
# several files.

if(NOT TARGET janusc OR NOT TARGET janus_runtime)
  return()
endif()

set(folder "${CMAKE_CURRENT_SOURCE_DIR}")
file(GLOB programs CONFIGURE_DEPENDS RELATIVE "${folder}" "${folder}/*.jan")
foreach(name IN ITEMS statements_only imports impls_in_other_files anonymous_structs_of_modules)
  list(REMOVE_ITEM programs ${name}.jan)
  janus_add_program_test(run/${name} run "${folder}/${name}.jan")
endforeach()
janus_add_program_batches(run ${programs})

# The quick build by clang also compiles a sample with g++, because `janusc build` uses g++.
if(JANUS_PRECOMPILES_CODE AND NOT JANUS_SANITIZE)
  set(sample auction channels closures cpp_words errors functions_that_wait generic_actor_tasks
    grain_hooks grain_state_changes impls_with_effects json_round_trip language_tour
    library_adapters_waiting library_http nursery patterns places_are_looked_up_last reentrant
    select_value supervised_grain trait_objects waiting_defer)
  list(TRANSFORM sample APPEND .jan)
  janus_add_program_batches(run_with_gcc ${sample})
  set_target_properties(run_with_gcc_1 PROPERTIES
    CXX_COMPILER_LAUNCHER "bash;${PROJECT_SOURCE_DIR}/tests/harness/with_gcc.sh")
endif()

add_subdirectory(separate)

file(GLOB mains CONFIGURE_DEPENDS "${folder}/*/main.jan")
foreach(main IN LISTS mains)
  cmake_path(GET main PARENT_PATH program)
  cmake_path(GET program FILENAME name)
  file(GLOB others CONFIGURE_DEPENDS "${program}/*.jan")
  list(REMOVE_ITEM others "${main}")
  janus_add_program_test("run/${name}" run "${main}" ${others})
endforeach()

foreach(name IN ITEMS limits runaway stack)
  add_test(NAME "${JANUS_TEST_PREFIX}run/${name}"
    COMMAND bash "${folder}/${name}.sh" "$<TARGET_FILE:janusc>")
  set_tests_properties("${JANUS_TEST_PREFIX}run/${name}" PROPERTIES
    LABELS run TIMEOUT 300
    ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache")
endforeach()
