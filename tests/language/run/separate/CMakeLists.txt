# Programs whose impls and type arguments are in another target than the code that uses them.

set(folder "${CMAKE_CURRENT_SOURCE_DIR}")
add_library(separate_library STATIC)
janus_own_target(separate_library)
janus_share_program_header(separate_library)
janus_add_sources(separate_library SOURCES library.jan)

function(janus_add_importer target source)
  add_executable(${target})
  janus_own_target(${target})
  janus_share_program_header(${target})
  target_link_libraries(${target} PRIVATE separate_library)
  cmake_path(GET source PARENT_PATH root)
  janus_add_sources(${target} SOURCES "${source}" MODULE_ROOT "${root}")
endfunction()
janus_add_importer(separate_importer "${folder}/importer.jan")
janus_add_importer(separate_old "${folder}/old/shop.jan")
janus_add_importer(separate_new "${folder}/new/shop.jan")

set(test "${JANUS_TEST_PREFIX}run/separate")
janus_add_program_test("run/separate/as a whole" run "${folder}/importer.jan")
add_test(NAME "${test}/by module"
  COMMAND bash "${PROJECT_SOURCE_DIR}/tests/harness/run_program.sh"
          --program "$<TARGET_FILE:separate_importer>" --store=memory "${folder}/importer.jan")
add_test(NAME "${test}/upgrade"
  COMMAND bash "${folder}/upgrade.sh" "$<TARGET_FILE:separate_old>" "$<TARGET_FILE:separate_new>")
set_tests_properties("${test}/by module" "${test}/upgrade" PROPERTIES LABELS run TIMEOUT 300)
