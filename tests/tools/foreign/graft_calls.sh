#!/usr/bin/env bash
# Passes every kind of value to Zig and back, and checks what a graft refuses.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
require_zig

cp "$here/graft_calls.jan" "$here/values.zig" .
# AddressSanitizer is slow to mark a gigabyte, and finds a leak without exhausting the addresses.
if has_sanitizer address; then
    sed -i 's/(1 << 17) + 1/2/' values.zig
fi
mkdir native
cat >native/plain.zig <<'TEXT'
var calls: i64 = 0;
pub fn count() i64 { calls += 1; return calls; }
pub export fn twice(n: i64) i64 { return 2 * n; }
pub export fn last(text: [*]const u8, length: usize) u8 { return text[length - 1]; }
pub fn refuse() anyerror!i64 { return error.InvalidCharacter; }
pub fn label(a: f64, b: f64, c: f64, d: f64, e: f64, text: []const u8) ?usize {
    return if (a + b + c + d + e > 0) text.len else null;
}
TEXT
cat >other.jan <<'TEXT'
graft plain = zig "native/plain.zig"
func count_elsewhere() -> i64 do return plain.count() end
TEXT
expect_tests graft_calls.jan
run test --sim --seeds 2 --faults none --filter simulated: graft_calls.jan
expect_code 0
run test --sim --seeds 1 --filter allocator graft_calls.jan
expect_code 1
grep -qF '`values.zig.churn` is not `@simulable`' output || fail "$(cat output)"

cat >refused.jan <<'TEXT'
graft values = zig "values.zig"
func main() do
    println(values.generic(1))
    println(values.pointer())
    println(values.removed())
    println(values.limit)
    println(values.hidden())
    println(sum([1], 2))
end
TEXT
run check refused.jan
expect_code 1 'refused.jan:3:13: error[S4011]: `generic` of values.zig' 'it is generic' wrapper \
    'no type for `*u32`' 'use sum instead' 'neither a function nor a type' \
    refused.jan:7: refused.jan:8:

printf 'use zig "values.zig"\nfunc main() do println(broken()) end\n' >broken.jan
run run broken.jan
expect_code 1 'broken.jan:1:1: error[S4010]: Zig cannot compile values.zig' "expected type 'i64'"

# The errors of a function are sorted, whatever their order in Zig.
run doc broken.jan
expect_code 0
grep -rqF 'Fails with InvalidCharacter, Overflow, Zero.' doc || fail "the errors are not listed"

echo 'pub fn broken( {' >values.zig
run check broken.jan
expect_code 1 'broken.jan:1:1: error[S4010]' values.zig:1: '1 errors'

finish
