#!/usr/bin/env bash
# Builds programs with packages that have native code and grains.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
. "$here/manifests.sh"

# Both packages use the same names for their files.
native_package() { # NAME VALUE
    package "$1" 'sources = ["c/native.c"]' 'include = ["include"]' 'link = ["z"]'
    write "$1/include/native.h" "extern \"C\" int $1_value(void);"
    write "$1/include/config.h" "#define VALUE $2"
    write "$1/c/native.c" '#include <'{config,zlib}'.h>' \
        "int $1_value(void) { return VALUE * adler32(0, 0, 0); }"
    write "$1/src/lib.jan" 'use cpp "native.h"' "extern func value() -> i32 = \"$1_value\"" \
        "test \"of $1\" do assert(value() == $2) end"
}
native_package geo 1
native_package time 2
mkdir app && cd app
write main.jan 'import '{geo,time} 'func main() do println(geo.value(), time.value()) end' \
    'test "of the project" do assert(geo.value() == 1) end'
project '[dependencies]' 'geo = { path = "../geo" }' \
    "time = { git = \"../time\", commit = \"$(commit ../time)\" }"
run fetch
rm -rf ../time
prints 12
run test
expect_in_output '1 passed'
cd ../geo
run test
expect_in_output 'of geo' '1 passed'

# Each version in a rehearsal has its own commit of the package.
cd "$work"
package bank && cp "$here/rehearsal.jan" bank/src/lib.jan
package outside
mkdir shop && cd shop
write main.jan 'import bank' 'test "pay" do Account(1).ask(.Pay)? end'
use_latest() {
    project '[dependencies]' 'outside = { path = "../outside" }' \
        "bank = { git = \"../bank\", commit = \"$(commit ../bank)\" }"
}
use_latest
commit . >/dev/null
run test --upgrade-from HEAD --seeds 1
expect_code 0 "'../outside' is not in the repository"
sed -i s/total/sum/ ../bank/src/lib.jan
use_latest
run test --upgrade-from HEAD --seeds 1
expect_code 1
expect_in_output bank.Ledger total

finish
