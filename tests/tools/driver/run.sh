#!/usr/bin/env bash
# Tests `janusc run`: it passes on the program's exit code and streams, and a second run compiles
# nothing.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache
limit=250

cat >a.jan <<'TEXT'
func main() -> i32 do
    eprintln("to stderr")
    for word in args() do
        println(word)
    end
    return 7
end
TEXT
run run a.jan -- -- --odd 'two words'
expect_code 7 'to stderr'
expect_output "--odd
two words"
[ "$(wc -l <error)" = 1 ] || fail "more than the program's own line on standard error"

# A second run finds the program in the cache and does not rebuild it.
built=$(ls -i "$JANUS_CACHE_DIR/entry")
run run a.jan -- -- --odd 'two words'
expect_code 7
[ "$(ls -i "$JANUS_CACHE_DIR/entry")" = "$built" ] || fail "the second run built the program again"

# A change to the source is detected, and so is reverting it.
sed -i 's/return 7/return 8/' a.jan
run run a.jan
expect_code 8
sed -i 's/return 8/return 7/' a.jan
run run a.jan
expect_code 7

# A new file is detected if it shadows an import that was found later in the search path.
mkdir lib
printf 'pub func word() -> String do "lib" end\n' >lib/words.jan
printf 'import words\nfunc main() do\n    println(word())\nend\n' >b.jan
run run b.jan -I lib
expect_code 0
expect_output lib
printf 'pub func word() -> String do "near" end\n' >words.jan
run run b.jan -I lib
expect_code 0
expect_output near

# Two concurrent runs may build the same program.
printf 'func main() do\n    println("both")\nend\n' >c.jan
"$janusc" run c.jan >first 2>&1 &
"$janusc" run c.jan >second 2>&1
wait
[ "$(cat first second)" = "both
both" ] || fail "two runs at once: $(cat first second)"
[ -z "$(ls -A cache/work)" ] || fail "a work folder stays behind"

# Errors are reported before anything is built, and standard output stays empty.
sed -i 's/"both"/both/' c.jan
run run c.jan
expect_code 1 'error[S0001]'
expect_output ''

# The name of a compiler says nothing about its kind. This one only prints its arguments.
mkdir wrapped
for real in $(command -v g++ clang++-22); do
    cat >wrapped/clang++ <<TEXT
#!/bin/sh
case "\$*" in *-dM*) exec "$real" "\$@" ;; esac
echo "\$*"
exit 1
TEXT
    chmod +x wrapped/clang++
    cp wrapped/clang++ wrapped/c++
    for name in c++ clang++; do
        JANUS_CXX=$work/wrapped/$name run run a.jan
        expect_code 1 'error[C0003]'
        assumed=$(grep -q fold-simple-inlines error && echo g++ || echo clang++-22)
        [ "$assumed" = "${real##*/}" ] ||
            fail "$real behind a script called $name gets the flags of the other compiler"
    done
done

# A missing or broken toolchain is reported.
JANUS_CXX=no-such-compiler run run a.jan
expect_code 1 'no-such-compiler' 'janusc doctor'
JANUS_CXX=false run run a.jan
expect_code 1 'error[C0003]'
JANUS_TOOLCHAIN=/no/such/file run run a.jan
expect_code 2 '/no/such/file' 'JANUS_TOOLCHAIN'
JANUS_CACHE_DIR=/dev/null/cache run run a.jan
expect_code 7 'built without the cache' '/dev/null/cache' 'JANUS_CACHE_DIR'

# A change to a header of `use cpp` is detected, and so is reverting it.
echo 'inline long answer() { return 41; }' >answer.hpp
cat >foreign.jan <<'TEXT'
use cpp "answer.hpp"
extern func answer() -> i64 = "answer"
func main() do println(answer()) end
TEXT
for value in 41 42 42 41; do
    echo "inline long answer() { return $value; }" >answer.hpp
    run run foreign.jan
    expect_code 0
    expect_output "$value"
done

finish
