#!/usr/bin/env bash
# Tests Janus in a host that has Qt's macros, strict warnings, -ffast-math and clang-tidy, and that
# links libraries which its code does not name.
set -eu
. "$TEST_FOLDER/run_project.sh"

project="$TEST_FOLDER/guest"
build="$WORK/guest"
with_gcc="$WORK/guest-gcc"
rm -rf "$build" "$with_gcc"
configure_project "$project" "$build" "-DJanus_ROOT=$STAGING" -DCMAKE_CXX_FLAGS_DEBUG=-g0
"$CMAKE" --build "$build"

expect "output" "hello ann 2, true false, false true, Timeout Rude, entry 1" \
    "$("$build/host" | paste -sd, | sed 's/,/, /g')"
expect "grains of the archive" 1 \
    "$(grep -cm1 'grain_type_registration<archived::Ledger>' <(nm -C "$build/host"))"
expect "the shared library" 1 "$(readelf -d "$build/host" | grep -c 'NEEDED.*libshared')"
expect "refusals of -ffast-math" 1 "$(grep -cm1 'error.*compile this file with -fno-fast-math' \
    <("$CMAKE" --build "$build" --target inexact 2>&1))"
expect "uses of -lbacktrace" 0 "$(grep -c -e -lbacktrace "$build/build.ninja")"

# Only g++ gets options that clang's tools do not know, or loses its precompiled header to a scan.
# The linter `false` must not be run on a generated source.
CXX_COMPILER=g++ configure_project "$project" "$with_gcc" "-DJanus_ROOT=$STAGING" \
    -DCMAKE_CXX_CLANG_TIDY=/usr/bin/false
"$CMAKE" --build "$with_gcc" --target CMakeFiles/shared.dir/shared_janus/loaded.jan.cpp.o
expect "generated sources that are scanned for modules" 0 \
    "$(grep -c -e '"command".*-fmodules.*[.]jan[.]cpp' "$with_gcc/compile_commands.json")"
if command -v clang-tidy >/dev/null; then
    clang-tidy -p "$with_gcc" '-checks=-*,bugprone-use-after-move' "$project/unrelated.cpp"
fi
expect "commands with -fno-gnu-unique" 0 \
    "$(grep -c -e -fno-gnu-unique "$with_gcc/compile_commands.json")"
