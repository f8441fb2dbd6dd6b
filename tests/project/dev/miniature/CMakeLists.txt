# The project on which commands_test.sh runs `dev`. Each of its programs is a copy of program.sh.
cmake_minimum_required(VERSION 4.4)
project(Miniature LANGUAGES NONE)
enable_testing()

function(add_copy target file)
  add_custom_command(OUTPUT ${file} COMMAND cp "${PROJECT_SOURCE_DIR}/program.sh" ${file}
    DEPENDS program.sh COMMENT "Linking the copy ${file}")
  add_custom_target(${target} ALL DEPENDS "${PROJECT_BINARY_DIR}/${file}" ${ARGN})
endfunction()

add_copy(janusc bin/janusc)
add_copy(janus-lsp bin/janus-lsp)
add_copy(janus-state bin/janus-state)
add_copy(demo bin/demo)
add_copy(janus_runtime lib/janus/toolchain.txt)
add_copy(janus_precompiled precompiled janusc)
add_copy(janus_installed installed janus_precompiled janus-lsp janus-state)
install(PROGRAMS "${PROJECT_BINARY_DIR}/bin/janusc" DESTINATION bin)

foreach(name rare short long)
  add_copy(${name} bin/${name})
  add_test(NAME "${JANUS_TEST_PREFIX}a/${name}" COMMAND "${PROJECT_BINARY_DIR}/bin/${name}")
endforeach()
set(test "${JANUS_TEST_PREFIX}a/needs a tool")
add_test(NAME "${test}" COMMAND sh -c "echo 'skipped: needs a tool' && exit 77")
set_tests_properties("${test}" PROPERTIES SKIP_RETURN_CODE 77)
