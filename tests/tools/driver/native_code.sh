#!/usr/bin/env bash
# Tests the keys of janus.toml that name native code, and the errors of the linker.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
. "$here/manifests.sh"

# A second attempt to build would need this folder, and would report that it is missing.
without_second_attempt() { TMPDIR=/dev/null/none run "$@"; }

write main.jan 'extern func from_'{source,archive,shared,pc}'() -> i32' \
    'extern func PQlibVersion() -> i32' \
    'println(from_source(), from_archive(), from_shared(), from_pc(), PQlibVersion() > 0)'
project
without_second_attempt run
expect_code 1 'main.jan:2:13' 'the symbol `from_archive`' 'extern func PQlibVersion' '`link`'
! grep 'bug in janusc' error || fail "a missing library is blamed on janusc"
run run --diagnostics json
expect_code 1 '"C0003"'
write hosted.jan 'extern func fee() -> i32' 'test "free" do' 'stand_in(fee, || 0)' \
    'assert(fee() == 0)' end
run test hosted.jan
expect_code 1 'a function with a stand-in needs a definition too' '`sources`'
rm hosted.jan

write c/source.c '#include <base.h>' '#include <limits.h>' \
    'int from_source(void) { int new = BASE; return new + EXTRA + PC_EXTRA; }'
write 'my headers/base.h' '#define BASE 1'
library lib/libarchive.a 'int from_archive(void) { return 2; }'
library far/libshared.so 'int from_shared(void) { return 3; }'
library 'pc libs/libfour.a' 'int from_pc(void) { return 4; }'
library 'pc libs/libfive.a' 'int from_pc(void) { return 5; }'
pc_file() {
    write pc/thing.pc 'Name: thing' 'Description: a test' 'Version: 1.5' \
        "Libs: -Lpc\\ libs -l$1" "Cflags: -std=c++11 -DPC_EXTRA=$2"
}
export PKG_CONFIG_PATH=pc
pc_file four 0
mkdir first
project 'link = ["archive", "far/libshared.so", "pq"]' 'link_folders = ["first", "lib"]' \
    'pkg_config = ["thing >= 1.2"]' 'include = ["first", "my headers"]' \
    'sources = ["c/source.c"]' 'defines = ["EXTRA=0"]'
prints 1234true
compiled 1
prints 1234true
compiled 0

# No change leaves a stale program.
write 'my headers/base.h' '#define BASE 2'
prints 2234true
write first/base.h '#define BASE 3'
prints 3234true
sed -i s/EXTRA=0/EXTRA=1/ janus.toml
prints 4234true
pc_file five 1
prints 5235true
compiled 1
library new.a 'int from_archive(void) { return 6; }'
touch -r lib/libarchive.a new.a && mv new.a lib/libarchive.a
prints 5635true
library first/libarchive.a 'int from_archive(void) { return 7; }'
prints 5735true
compiled 0

write first/limits.h '#error hides a header of the system'
without_second_attempt run
expect_code 1 'c/source.c' 'hides a header'
write c/source.c '#include "absent.h"'
without_second_attempt run
expect_code 1 "the header 'absent.h' was not found" 'source.c:1'
write c/source.c 'int inner(void); int from_source(void) { return inner(); }'
without_second_attempt run
expect_code 1 'nothing defines `inner`' c/source.c
write c/source.c 'int from_source(void) { return 0; } int main(void) {}'
without_second_attempt run
expect_code 1 'defined twice'

missing() { # LINE MESSAGE
    project "$1"
    run run
    expect_code 2 'janus.toml:3:' "$2"
}
missing 'link = ["absent"]' "the library 'absent' was not found"
missing 'link = ["libpq"]' 'without "lib"'
missing 'link = ["./libabsent.a"]' 'there is no library'
missing 'pkg_config = ["absent"]' "pkg-config does not find 'absent'"
missing 'pkg_config = ["thing >= 2"]' "pkg-config does not find 'thing >= 2'"
PKG_CONFIG=no-such-tool missing 'pkg_config = ["thing"]' "cannot run 'no-such-tool'"
missing 'sources = ["absent.c"]' 'there is no file'
missing 'include = ["absent"]' 'there is no folder'

package other 'link = ["./libother.a"]'
library other/libother.a 'int from_archive(void) { return 8; }'
project 'link = ["lib/libarchive.a"]' '[dependencies]' 'other = { path = "other" }'
run run
expect_code 1 libother.a 'both define `from_archive`'
library other/libother.a 'int _helper(void) { return 8; }'
write c/source.c 'int _helper(void) { return 9; }'
project 'sources = ["c/source.c"]' '[dependencies]' 'other = { path = "other" }'
run run
expect_code 1 source.c libother.a 'both define `_helper`'

finish
