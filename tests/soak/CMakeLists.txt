# Random trouble on real threads: `./dev soak`. The tests contain a short run.

find_package(CLI11 CONFIG REQUIRED)
add_executable(soak soak.cpp deadlines.cpp hands.cpp preemptor.cpp)
janus_own_target(soak)
target_include_directories(soak PRIVATE "${PROJECT_SOURCE_DIR}/runtime-lib/src"
  "${PROJECT_SOURCE_DIR}/tests/harness")
target_link_libraries(soak PRIVATE janus::runtime CLI11::CLI11)

add_test(NAME "${JANUS_TEST_PREFIX}soak/short" COMMAND soak --seconds 8)
set_tests_properties("${JANUS_TEST_PREFIX}soak/short" PROPERTIES LABELS soak TIMEOUT 120)
