#!/usr/bin/env bash
# Checks when janusc runs Zig, and what the object file may contain.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
require_zig

printf '#!/bin/sh\necho "$*" >>"%s"\nexec "%s" "$@"\n' "$work/.calls" "$zig" >.zig
chmod +x .zig
export JANUS_ZIG=$work/.zig
mkdir -p native/parts
cat >native/top.zig <<'TEXT'
pub const number = @import("parts/number.zig").number;
pub fn word() []const u8 { return @embedFile("word" ++ ".txt"); }
pub fn unused() void {}
TEXT
echo 'pub fn number() i32 { return 1; }' >native/parts/number.zig
printf a >native/word.txt
printf 'use zig "native/top.zig"\nfunc main() do println(number(), word()) end\n' >main.jan

expect_run() { # OUTPUT CALLS-OF-ZIG
    : >.calls
    run run main.jan
    expect_code 0
    expect_output "$1"
    [ "$(grep -c build-obj .calls)" = "$2" ] || fail "for $1, Zig ran as: $(cat .calls)"
}
expect_run 1a 2
grep -q -- '-OReleaseSafe .*-mcpu=baseline' .calls || fail "the flags: $(cat .calls)"
echo >>main.jan
expect_run 1a 0
printf b >native/word.txt
expect_run 1b 2
sed -i 's/"word" ++ ".txt"/"word.txt"/' native/top.zig
expect_run 1b 2
sed -i s/1/2/ native/parts/number.zig
expect_run 2b 2

run test --sim main.jan
expect_code 2 'not marked `@simulable`: zig.native.top.number, zig.native.top.word'
! grep -q unused error || fail "the simulator refuses a function that is not used"

echo 'pub fn number() i32 { return 3; }' >above.zig
sed -i 's|parts/number|../above|' native/top.zig
run check main.jan
expect_code 1 'outside module path'

# The object replaces nothing of the C library, needs nothing of Zig's, and stays small.
cp "$here/values.zig" .
printf 'use zig "values.zig"\nfunc main() do println(exponential(1.0), at([1], 0)) end\n' >uses.jan
run compile --out-dir out --if-imported-by uses.jan values.zig
expect_code 0
nm -g out/values.zig.o >symbols
grep -q ' U _*exp$' symbols || fail "the object does not use the exp of the C library"
! grep -E ' [TW] _*(memcpy|memset|sin|exp)$|probe_stack' symbols || fail "the object has these"
(($(wc -c <out/values.zig.o) < 1000000)) || fail "the object has Zig's own panic handler"
if [ "$(uname)" = Linux ]; then
    grep -qaF .note.GNU-stack out/values.zig.o || fail "the object makes the stack executable"
fi

finish
