#!/usr/bin/env bash
# Tests the build cache: nothing is compiled twice, and a damaged cache never stops a build.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache
limit=250

# compiles COUNT OUTPUT WORDS...: expects a run to compile COUNT new objects, without reporting
# that.
compiles() {
    local count=$1 wanted=$2 made
    shift 2
    touch mark
    run run "$@"
    expect_code 0
    expect_output "$wanted"
    [ ! -s error ] || fail "$called says: $(cat error)"
    made=$(find cache -name module.o -newer mark | wc -l)
    [ "$made" = "$count" ] || fail "$called compiled $made files instead of $count"
}

mkdir one two
echo 'pub func word() -> String do "a" end' >one/words.jan
printf 'message Note { Read }\npub func number() -> i64 do 1 end\n' >one/numbers.jan
printf 'import words\nimport numbers\nprintln(word(), number())\n' >one/main.jan
compiles 3 a1 one/main.jan
[ -z "$(find cache -name 'precompiled-*')" ] || fail "the installation's header is not used"

# Check what is recompiled after a change to a body that shifts lines, after a declaration that
# no importer uses, and for another program that uses the same module.
sed -i 's/do 1 end/do\n    2\nend/' one/numbers.jan
compiles 1 a2 one/main.jan
echo 'pub func other() do end' >>one/words.jan
compiles 1 a2 one/main.jan
printf 'import words\nprintln(word())\n' >one/second.jan
compiles 1 a one/second.jan

# Modules with the same name are never confused, even if their relative paths are the same.
cp one/second.jan two
sed 's/"a"/"b"/' one/words.jan >two/words.jan
[ "$(for each in one two one; do (cd $each && "$janusc" run second.jan); done | xargs)" = \
    "a b a" ] || fail "two programs share a module"

# The cache detects damage that a linker would not notice.
find cache/entry -name module.o -o -name program | xargs sed -i 's/second/SECOND/; s/words/WORDS/'
find cache/entry -name note | xargs truncate -s 5
compiles 2 a one/second.jan

# Clearing the cache also removes the entries that it does not recognise.
echo old >cache/entry/program-0123456789abcdef0123456789abcdef
run cache
grep -qE '^  modules +[1-9]' output || fail "janusc cache shows no modules: $(cat output)"
run cache clear
expect_code 0
[ -z "$(ls cache/entry)" ] || fail "janusc cache clear leaves something"

run run one/second.jan --cache-size 1K
expect_output a
[ -z "$(find cache/entry -type f -size +2)" ] || fail "the cache exceeds its size"
run run one/second.jan --cache-size much
expect_code 2 "'much' is not a valid size"

# The cache is removed in the middle of a build, by a fake linker that fails as on a full disk.
mkdir tools
printf '#!/bin/sh\nrm -rf "%s"\nexit 1\n' "$work/cache" >tools/ld.mold
chmod +x tools/ld.mold
cp tools/ld.mold tools/ld.lld
echo 'println("all the same")' >alone.jan
COMPILER_PATH=$work/tools PATH=$work/tools:$PATH run run alone.jan
expect_code 0 'built without the cache'
expect_output 'all the same'

# Clearing the cache never removes files that janusc did not create.
mkdir -p home/{work,entry}
echo mine | tee home/{work,entry}/my-thesis >/dev/null
touch -d yesterday home/*/my-thesis
JANUS_CACHE_DIR=home run cache clear
[ "$(cat home/*/my-thesis | wc -l)" = 2 ] || fail "the cache removes what is not its own"

# A change is also detected in a header that is found through an environment variable.
mkdir far
printf 'use cpp "far.hpp"\nextern func far() -> i32 = "::far"\nprintln(far())\n' >near.jan
for value in 1 2; do
    echo "inline int far() { return $value; }" >far/far.hpp
    CPLUS_INCLUDE_PATH=$work/far run run near.jan
    expect_output $value
done

# Progress is shown on a terminal.
TERM=xterm script -qec "'$janusc' run alone.jan" /dev/null </dev/null >output
grep -q 'janusc: compiling alone.jan' output || fail "no progress on a terminal: $(cat output)"

finish
