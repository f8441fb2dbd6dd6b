# Random programs: what they print must be what a small interpreter of the checked program says.
# docs/decisions tells how many ran; run more with
#   bash tests/oracle/oracle.sh build/dev/bin/oracle build/dev/lib/janus/toolchain.txt \
#     1 10000 100 g++
if(NOT TARGET janus_compiler OR NOT TARGET janus_runtime)
  return()
endif()

janus_folder_sources(sources "${CMAKE_CURRENT_SOURCE_DIR}")
add_executable(oracle ${sources})
janus_own_target(oracle)
janus_compile_together(oracle ${sources})
target_link_libraries(oracle PRIVATE janus_compiler fmt::fmt)
add_test(NAME "${JANUS_TEST_PREFIX}oracle/random_programs"
  COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/oracle.sh" "$<TARGET_FILE:oracle>"
          "${JANUS_BUILD_TREE}/${CMAKE_INSTALL_LIBDIR}/janus/toolchain.txt"
          1 40 40 "${CMAKE_CXX_COMPILER}")
set_tests_properties("${JANUS_TEST_PREFIX}oracle/random_programs" PROPERTIES
  LABELS oracle TIMEOUT 240)
