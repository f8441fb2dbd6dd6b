# The parser, the compiler, the formatter and the message codec must terminate without crashing on
# any input. Each source with `fuzz` in its name is one target. In the preset `fuzz`, libFuzzer
# drives the targets. In other builds, replay.cpp feeds them the programs of tests/, whole and
# truncated, and the inputs that once failed (tests/compiler/fuzz/found).
#
#   cmake --preset fuzz && cmake --build --preset fuzz
#   bash tests/compiler/fuzz/fuzz.sh build/fuzz/bin/fuzz_check 600      ten minutes of one target
function(janus_add_fuzz_target name)
  set(target fuzz_${name})
  set(test "${JANUS_TEST_PREFIX}fuzz/${name}")
  add_executable(${target} fuzz_${name}.cpp)
  janus_own_target(${target})
  target_link_libraries(${target} PRIVATE ${ARGN})
  if(JANUS_SANITIZE MATCHES "fuzzer")
    target_link_options(${target} PRIVATE -fsanitize=fuzzer)
    add_test(NAME "${test}" COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/fuzz.sh"
      "$<TARGET_FILE:${target}>" 600 -runs=2000)
  else()
    target_sources(${target} PRIVATE replay.cpp)
    add_test(NAME "${test}" COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/replay.sh"
      "$<TARGET_FILE:${target}>" $<IF:$<OR:$<CONFIG:Release>,$<BOOL:${JANUS_TEST_ALL}>>,1,10>)
  endif()
  janus_time_limit(timeout 900)
  set_tests_properties("${test}" PROPERTIES LABELS fuzz TIMEOUT ${timeout})
endfunction()

if(TARGET janus_compiler)
  foreach(name parse check format)
    janus_add_fuzz_target(${name} janus_compiler fmt::fmt)
  endforeach()
endif()
if(TARGET janus_runtime)
  janus_add_fuzz_target(wire janus_runtime)
  target_sources(fuzz_wire PRIVATE ../../runtime/wire/wire/sample_messages.cpp)
  target_link_libraries(fuzz_wire PRIVATE janus_internals)
endif()
# These targets are not replayed, because Janus programs are not a useful corpus for them.
# tests/runtime and tests/system/net contain shorter versions.
if(TARGET janus_runtime AND JANUS_SANITIZE MATCHES "fuzzer")
  janus_add_fuzz_target(sockets janus_runtime)
  target_link_libraries(fuzz_sockets PRIVATE janus_internals)
  janus_add_fuzz_target(api janus_runtime)
  target_link_libraries(fuzz_api PRIVATE janus_internals)
  janus_add_fuzz_target(frames janus_runtime)
  target_sources(fuzz_frames PRIVATE ../../runtime/cluster/workload.cpp
    ../../runtime/wire/wire/sample_messages.cpp)
  target_link_libraries(fuzz_frames PRIVATE janus_internals)
endif()
