#!/usr/bin/env bash
# Gives stand-ins to C and C++ functions, on real threads and in the simulator.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

cp "$here/stand_ins.jan" .
cat >real.hpp <<'TEXT'
#include <unistd.h>
namespace real {
struct Index { int size = 3; };
inline Index open_index() { return {}; }
inline int size_of(Index const& index) { return index.size; }
inline char const* digest(janus::String const&) { return "real"; }
inline janus::Task<janus::Result<void, janus::Error>> fetch(std::int64_t& count)
{
    count = 100;
    co_return janus::ok;
}
}
TEXT
cat >outside.jan <<'TEXT'
use cpp "real.hpp"
@free("fclose") extern type File
extern type Index = "real::Index"
extern func getpid() -> i32
extern func fopen(path: String, mode: String) -> ?File
extern func fputs(text: String, file: File)
@blocking extern func open_index() -> Index = "real::open_index"
extern func size_of(index: Index) -> i64 = "real::size_of"
@blocking extern func digest(text: String) -> String = "real::digest"
@waits extern func fetch(count: &mut i64) -> !void = "real::fetch"
@simulable extern func larger[T](a: T, b: T) -> T = "std::max"
TEXT
expect_tests stand_ins.jan

run test --sim --seeds 2 --nodes 2 --faults none --filter simulated: stand_ins.jan
expect_code 0

# A missing stand-in fails the test, even if the test ignores the crash of the caller.
run test --sim --seeds 1 --faults none --filter 'real functions' stand_ins.jan
expect_code 1
grep -qF '`outside.getpid` is not `@simulable`; give it a stand-in' output || fail "$(cat output)"

# Outside tests, a call does not look for a stand-in.
run emit stand_ins.jan
expect_code 0
! grep -q Replaceable output || fail "a program pays for the stand-ins of its tests"

finish
