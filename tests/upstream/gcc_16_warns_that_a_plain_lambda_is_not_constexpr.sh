#!/usr/bin/env bash
# g++ 16.2.0 (conda-forge, x86-64). A lambda that is not declared constexpr calls an ordinary
# function through a pointer in a constexpr table. With -std=c++20 and no warning option, g++ says
# "call to non-'constexpr' function" (-Winvalid-constexpr). We expected no diagnostic, because the
# lambda is simply not constexpr; the same call by the function's name gets none.
# Seen: warnings through the table and by name: "1 0".
# Fails if that changes. Needs micromamba, and installs the pinned compiler in a temporary folder.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
micromamba create -y -q -p "$work/gcc" --override-channels -c conda-forge gxx=16.2.0 >/dev/null

cat >call.cpp <<'TEXT'
void note(int);
struct Table { void (*call)(int); };
constexpr Table table{note};
void run() { [] { CALLEE(1); }(); }
TEXT

warnings() {
    gcc/bin/g++ -std=c++20 "-DCALLEE=$1" -c call.cpp 2>messages
    grep -c Winvalid-constexpr messages || true
}
seen="$(warnings table.call) $(warnings note)"
echo "warnings through the table and by name: $seen"
[[ "$seen" == "1 0" ]]
