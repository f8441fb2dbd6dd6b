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
printf '%s\n' 'a/long' 'program dev/long' >tests/long_tests.txt
printf '%s\n' '(.*/)?a/rare' 'program .*/rare' 'program address/janusc' \
    'in long: address/.*' >tests/not_in_ci.txt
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
prints 'Skipped to save time: a 2.Skipped \(needs a tool\): a/needs a tool.*\./dev test --all'
[[ "$output" != *Start* && "$output" != *Passed* ]] || fail "the tests that pass are listed"
FAILING=short dev 1 test
prints 'a/short \.+\*+Failed'

dev 0 test --ci
for name in a/short a/long address/a/short; do
    ran 1 "$name"
done
not_built dev/bin/rare
ran 0 address/a/long
not_built address/bin/janusc
prints 'run the other tests +[0-9]+ s wall +[0-9]+ s CPU  ok'
grep -q '^JANUS_WERROR.*=ON' build/dev/CMakeCache.txt || fail "warnings are not errors"
sed -i 's/^in long: .*/twice in long: .*/' tests/not_in_ci.txt
FAILING=long dev 1 test --ci
ran 0 a/long
prints 'run the other tests [^:]* FAILED'

# A skip fails CI and --all unless it is allowed, even if all later steps pass.
echo '.*/a/needs a tool' >tests/allowed_skips.txt
for arguments in --ci "--all dev"; do
    dev 1 test $arguments
    prints "error: 'a/needs a tool' was skipped"
done
ran 1 a/rare
dev 0 test -- -R rare
ran 0 a/short
