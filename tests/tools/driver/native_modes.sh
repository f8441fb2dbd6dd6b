#!/usr/bin/env bash
# Tests native code in `janusc test` and `build`, and the flags of JANUS_CXXFLAGS.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
. "$here/manifests.sh"

write main.jan 'extern func answer() -> i32' 'func main() do println(answer()) end' \
    'test "answer" do assert(answer() == 42) end'
library lib/libanswer.so 'int answer(void) { return 42; }'
JANUS_CXXFLAGS='-L lib -lanswer' prints 42 main.jan
JANUS_CXXFLAGS='lib/libanswer.so' prints 42 main.jan
compiled 0

project 'link = ["answer"]' 'link_folders = ["lib"]'
run test
expect_code 0
run build
expect_code 0
[ "$(cd / && "$work/main")" = 42 ] || fail "the executable does not find its library"
run build --static
expect_code 2 'janus.toml:3:' libanswer.a
library lib/libanswer.a 'int answer(void) { return 43; }'
run build --static
expect_code 0
[ "$(./main)" = 43 ] || fail "the static executable lacks the archive"

project 'sources = ["answer.cpp"]'
export JANUS_CXXFLAGS=-fsanitize=address ASAN_OPTIONS=detect_leaks=0
write answer.cpp 'extern "C" int answer() { return *new int{44}; }'
prints 44
write answer.cpp 'extern "C" int answer() { return (new int{44})[1]; }'
run run
expect_code 1 heap-buffer-overflow

finish
