# Stresses actors with random actions on real threads. The test is a short run of `./dev soak`.

find_package(CLI11 CONFIG REQUIRED)
add_executable(soak soak.cpp deadlines.cpp hands.cpp preemptor.cpp)
janus_own_target(soak)
target_include_directories(soak PRIVATE "${PROJECT_SOURCE_DIR}/tests/harness")
target_link_libraries(soak PRIVATE janus_basic_internals CLI11::CLI11)
janus_include_fmt(soak)

add_test(NAME "${JANUS_TEST_PREFIX}soak/short" COMMAND soak --seconds 8)
set_tests_properties("${JANUS_TEST_PREFIX}soak/short" PROPERTIES LABELS soak TIMEOUT 300)

# Left to itself, CLI11 would read this as 2, because it takes the number for a hexadecimal one.
add_test(NAME "${JANUS_TEST_PREFIX}soak/numbers are decimal" COMMAND soak --seconds 0x2)
set_tests_properties("${JANUS_TEST_PREFIX}soak/numbers are decimal" PROPERTIES
  LABELS soak TIMEOUT 300 PASS_REGULAR_EXPRESSION "'0x2' is not a whole number")
