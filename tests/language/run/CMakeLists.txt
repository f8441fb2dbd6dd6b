# Builds and runs Janus programs, and compares their output with their comments. Single-file
# programs are compiled in batches. statements_only.jan, programs that import files, and folders go
# through `janusc run`, whose cache is in the build tree. A folder with a main.jan is one program of
# several files.

if(NOT TARGET janusc OR NOT TARGET janus_runtime)
  return()
endif()

set(folder "${CMAKE_CURRENT_SOURCE_DIR}")
file(GLOB programs CONFIGURE_DEPENDS RELATIVE "${folder}" "${folder}/*.jan")
foreach(name IN ITEMS statements_only imports impls_in_other_files)
  list(REMOVE_ITEM programs ${name}.jan)
  janus_add_program_test(run/${name} run "${folder}/${name}.jan")
endforeach()
janus_add_program_batches(run ${programs})

file(GLOB mains CONFIGURE_DEPENDS "${folder}/*/main.jan")
foreach(main IN LISTS mains)
  cmake_path(GET main PARENT_PATH program)
  cmake_path(GET program FILENAME name)
  file(GLOB others CONFIGURE_DEPENDS "${program}/*.jan")
  list(REMOVE_ITEM others "${main}")
  janus_add_program_test("run/${name}" run "${main}" ${others})
endforeach()

foreach(name IN ITEMS limits stack)
  add_test(NAME "${JANUS_TEST_PREFIX}run/${name}"
    COMMAND bash "${folder}/${name}.sh" "$<TARGET_FILE:janusc>")
  set_tests_properties("${JANUS_TEST_PREFIX}run/${name}" PROPERTIES
    LABELS run TIMEOUT 300
    ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache")
endforeach()
