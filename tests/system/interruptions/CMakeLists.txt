# Interrupts the commands that write, and cuts the power of a disk.

if(NOT CMAKE_SYSTEM_NAME STREQUAL "Linux")
  return()
endif()

find_package(Threads REQUIRED)
add_executable(interrupt interrupt.cpp)
janus_own_target(interrupt)
target_link_libraries(interrupt PRIVATE Threads::Threads)

add_executable(interrupted_shop)
janus_share_program_header(interrupted_shop)
janus_add_sources(interrupted_shop SOURCES shop.jan)

function(janus_add_interruption name script)
  add_test(NAME "${JANUS_TEST_PREFIX}interruptions/${name}"
    COMMAND ${harness} "${CMAKE_CURRENT_SOURCE_DIR}/${script}.py" ${ARGN})
endfunction()

janus_add_interruption("power loss" power_loss)
janus_add_interruption("a sample of writes" commands --sample files sqlite
  cert "state restore: a new store" "state set" "state dump" "the first start")
foreach(part sqlite postgresql)
  janus_add_interruption("unfinished restore on ${part}" unfinished_restore ${part})
  janus_add_interruption("whole stores on ${part}" whole_stores ${part})
  janus_add_interruption("tools for tables on ${part}" tables ${part})
  set_tests_properties("${JANUS_TEST_PREFIX}interruptions/tools for tables on ${part}" PROPERTIES
    ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache")
endforeach()
foreach(part files sqlite postgresql)
  janus_add_interruption("every write to ${part}" commands ${part})
endforeach()
get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS interruptions TIMEOUT 3600 SKIP_RETURN_CODE 77)
