#!/usr/bin/env bash
# An `extern` has exactly its Janus types, or both compilers report an error at its line.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

cp "$here"/{border.hpp,cpp_types.jan,mismatches.jan} .
expect_tests cpp_types.jan

run compile --out-dir out mismatches.jan
expect_code 0
[ "$(sed -n '/^}  .. namespace/q; /static_assert/p' out/mismatches.jan.cpp)" = "" ] ||
    fail "the checks of the externs come before the module's own code"
wanted=$(grep -niE 'extern \w+ wrong' mismatches.jan | cut -d: -f1 | xargs)
for compiler in g++ 'clang++-22 -ferror-limit=0'; do
    command -v "${compiler%% *}" >/dev/null || continue
    $compiler -std=c++20 -fsyntax-only -w -I. -Iout -I"$(include_folder)" \
        out/mismatches.jan.cpp 2>errors
    found=$(sed -nE 's/.*mismatches.jan:([0-9]+):[0-9:]* error.*/\1/p' errors | sort -nu | xargs)
    [ "$found" = "$wanted" ] || fail "$compiler reports the lines $found instead of $wanted"
done

finish
