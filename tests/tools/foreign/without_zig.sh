#!/usr/bin/env bash
# Checks what a graft reports if Zig is missing or has another version.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

echo 'pub fn one() i32 { return 1; }' >one.zig
printf 'graft numbers = zig "one.zig"\nfunc main() do println(numbers.one()) end\n' >main.jan
export JANUS_ZIG=$work/zig
run check main.jan
expect_code 1 'main.jan:1:1: error[S4010]: a graft needs Zig' JANUS_ZIG '1 errors'

printf '#!/bin/sh\necho 0.13.0\n' >zig
chmod +x zig
run run main.jan
expect_code 1 'main.jan:1:1: error[S4010]: a graft needs Zig 0.15' 0.13.0

printf 'func main() do println(1) end\n' >plain.jan
run check plain.jan
expect_code 0

finish
