#!/usr/bin/env bash
# Tests `janusc fix`, and the warning for old forms in a new project.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

cp "$here/old_forms/names.jan" .
run fix names.jan
expect_code 0 '`janusc fix` leaves this use'
expect_output names.jan
diff "$here/old_forms/names.fixed" names.jan || fail "not the text that was wanted"
[[ $(grep -c 'W0060' error) == 7 ]] || fail "not one warning for each form that is left"
run fix --check names.jan
expect_code 0

echo 'func main() do let n: int = missing end' | tee faulty.jan >before.jan
run fix faulty.jan
expect_code 1 'error['
cmp faulty.jan before.jan || fail "a faulty program was changed"
run fix missing.jan
expect_code 2 missing.jan

# A name from another file of the program is not the library's.
mkdir pair
echo 'func main() do println(random_int(1, 2)) end' >pair/main.jan
echo 'func random_int(low: int, high: int) -> int do low + high end' >pair/dice.jan
run fix pair
expect_output pair/dice.jan

run new shop
cd shop || exit 2
run check -Werror
expect_code 0
echo 'fn size(xs: Vec[i64]) -> i64 do xs.len end' | tee src/unused.jan >>src/counter.jan
run check
expect_code 0 'warning[W0060]' '`Vec[T]` is an old form' 'write `func f()`, or run `janusc fmt`'
run check -Werror -Wno-W0060
expect_code 0
run fix --check
expect_code 1
run fix
expect_output $'src/counter.jan\nsrc/unused.jan'
run check -Werror
expect_code 0

cd .. || exit 2
run fix --check -Werror "$here/../../../examples"
expect_code 0

finish
