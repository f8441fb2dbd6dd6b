#!/usr/bin/env bash
# Tests what is compiled again in a program with `use cpp`.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
. "$here/manifests.sh"

for name in a b; do write $name.jan "func from_$name() -> i64 do 1 end"; done
write one.hpp 'inline long one() { return 1; }'
write native.jan 'use cpp "one.hpp"' 'extern func one() -> i64 = "::one"'
write main.jan 'import '{a,b,native} 'println(from_a() + from_b() + one())'
project
prints 3
compiled 4
echo 'func added() -> i64 do 2 end' >>a.jan
prints 3
compiled 2

# A hand-written header may include the header of a module that its user does not import.
echo 'struct Sized { x: i64 }' >>b.jan
write one.hpp '#include <b.jan.hpp>' 'inline long one() { return sizeof(b::Sized); }'
write native.jan 'use cpp "one.hpp"' 'extern func size() -> i64 = "::one"' \
    'func one() -> i64 do size() end'
sed -i 's/^inline/static inline/' one.hpp
prints 10
sed -i 's/x: i64/x: i64, y: i64/' b.jan
prints 18
compiled 2

# The headers of installed libraries count too, however they are included.
write main.jan 'use cpp "one.hpp"' 'extern func one() -> i64 = "::one"' 'println(one())'
write one.hpp '#define NAME <installed.h>' '#include NAME' 'inline long one() { return VALUE; }'
write pc/installed.pc 'Name: a' 'Description: a' 'Version: 1' "Cflags: -isystem $work/system"
project 'pkg_config = ["installed"]'
for value in 5 6; do
    write system/installed.h "#define VALUE $value"
    PKG_CONFIG_PATH=pc prints $value
done

# A mistake is not built a second time, for which TMPDIR would be needed.
project
write one.hpp 'long one();'
TMPDIR=/dev/null/none run run
expect_code 1 'main.jan:2:13' 'the symbol `one()`' 'extern "C"'
write one.hpp 'long one(int);'
TMPDIR=/dev/null/none run run
expect_code 1 'does not match its header'

finish
