#!/bin/bash
# commands_test.sh SOURCE: tests `./dev janusc`, `install` and `test` with the real CMake, Ninja and
# CTest. A copy of the script works on miniature/, which has our targets but compiles nothing.
set -euo pipefail

work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
cp -R "$1/tests/project/dev/miniature" "$work/tree"
cd "$work/tree"
mkdir cmake tests
cp "$1/dev" "$1/CMakePresets.json" .
cp -R "$1/cmake/dev" "$1/cmake/toolchains" cmake
echo 'set_up() { :; }' >>cmake/dev/setup.sh
printf '%s\n' 'a/long' 'program long' >tests/long_tests.txt
printf '%s\n' 'a/rare' 'program rare' >tests/not_in_ci.txt
printf '%s\n' 'dev+gcc program janusc' 'gcc+address program short' 'gcc+address in short: .*' \
    >tests/ci_builds.txt
echo '(.*/)?a/needs a tool' >tests/allowed_skips.txt
unset JANUS_TOOLCHAIN
export JANUS_ZIG=zig # so that --all downloads nothing

fail() {
    printf '%s\n' "line ${BASH_LINENO[-2]}: $1; the output was:" "$output"
    exit 1
}
dev() { # CODE ARGUMENT...
    local status=0
    rm -f build/test/*/ctest.log
    output="$(./dev "${@:2}" 2>&1 </dev/null)" || status=$?
    ((status == $1)) || fail "the exit code is $status"
}
prints() { [[ "$output" =~ $1 ]] || fail "expected '$1'"; }
ran() { # COUNT NAME
    [[ "$(cat build/test/*/ctest.log | grep -c ": $2 \.\.\.")" == "$1" ]] ||
        fail "$2 should run $1 times"
}
built() { [[ -e "build/$1" ]] || fail "$1 was not built"; }
not_built() { [[ ! -e "build/$1" ]] || fail "$1 was built"; }

dev 0 --help
first="$(sed -n '/^Start here/,/^$/s/^  \([a-z]*\) .*/\1/p' <<<"$output" | xargs)"
[[ "$first" == "demo janusc test install docs" ]] || fail "the first commands are $first"

# Only an optimised executable needs a second build, and that is announced first.
dev 0 janusc new shop
prints 'build/dev/bin/janusc new shop'
prints 'takes about .*minute.*the compiler'
not_built dev/precompiled
dev 0 janusc run a.jan -- --release
built dev/precompiled
not_built dev/bin/janus-lsp
not_built dev/bin/janus-state
dev 0 janusc test --upgrade-from HEAD
built dev/bin/janus-state
dev 0 janusc lsp
prints 'takes about .*the language server'
built dev/bin/janus-lsp
# A part that a command does not need is removed once it is outdated, and not before.
dev 0 janusc check
built dev/bin/janus-lsp
touch program.sh
dev 0 janusc check
built dev/bin/janusc
not_built dev/bin/janus-lsp
# A part that it needs stays, even if a source is still newer after the build.
touch -d tomorrow program.sh
dev 0 janusc check
built dev/bin/janusc
touch program.sh
dev 0 janusc build --help
not_built release
for arguments in "test --release" build; do
    dev 0 janusc $arguments
    prints "^dev: an optimised .* minutes.*/janusc $arguments .*/release/lib/janus/toolchain.txt"
done
not_built release/bin/janusc
FAILING=janusc dev 1 janusc new shop

dev 2 install --prefix
dev 0 install "../a prefix"
(eval "${output##*$'\n'}" && [[ "$(command -v janusc)" -ef "$work/a prefix/bin/janusc" ]]) ||
    fail "the last line does not put janusc on the PATH"
PATH="$work/a prefix/bin:$PATH" dev 0 install "$work/a prefix"
prints 'installed .*/a prefix/bin/janusc$'

dev 0 test
ran 1 a/short
not_built dev/bin/long
not_built dev/bin/rare
prints 'save time: a 2 .2 in all..Skipped \(needs a tool\): a/needs a tool.*\./dev test --all'
[[ "$output" != *Start* && "$output" != *Passed* ]] || fail "the tests that pass are listed"
FAILING=short dev 1 test
prints 'a/short \.+\*+Failed'

dev 0 test --ci
for name in a/long gcc/a/short address/a/short; do
    ran 1 "$name"
done
for name in a/short gcc/a/long address/a/long; do
    ran 0 "$name"
done
not_built dev/bin/rare
not_built gcc/bin/long
built gcc/installed
not_built address/bin/janusc
prints 'Skipped to save time: a 1 .1 in all.*run the other tests +[0-9]+ s wall +[0-9]+ s CPU  ok'
grep -q '^JANUS_WERROR.*=ON' build/dev/CMakeCache.txt || fail "warnings are not errors"
FAILING=short dev 1 test --ci
prints 'gcc/a/short \.+\*+Failed.*run the other tests [^:]* FAILED'

# No test can leave CI unnoticed, through a rule that names the wrong build or through a long list.
echo 'add_test(NAME a/only_in_dev COMMAND true)' >>CMakeLists.txt
echo 'gcc a/only_in_dev' >>tests/ci_builds.txt
dev 0 test --ci
ran 1 a/only_in_dev
echo 'a/only_in_dev' >>tests/not_in_ci.txt
echo 'max_tests_outside_ci=1' >>cmake/dev/tests.sh
dev 1 test --ci
prints 'at most 1 tests may be left out'
sed -i '$d' cmake/dev/tests.sh

# The scenarios on Citus find every program, also in a new checkout.
rm -rf build
mkdir tests/harness
echo 'def find_citus(): return True' >tests/harness/citus.py
echo 'as_root() { :; }' >>cmake/dev/setup.sh
dev 0 test citus
built dev/bin/rare

# A skip fails CI and --all unless it is allowed, even if all later steps pass.
echo '.*/a/needs a tool' >tests/allowed_skips.txt
for arguments in --ci "--all dev"; do
    dev 1 test $arguments
    prints "error: 'a/needs a tool' was skipped"
done
ran 1 a/rare
dev 0 test -- -R rare
ran 0 a/short
