#!/usr/bin/env bash
# g++ 12.2.0 and clang 19.1.7 (Debian 12). Since C++17 the right side of an assignment is evaluated
# before the left. g++ does it the other way round when the right side is a plain struct built in
# braces, although it keeps the order for a struct that a function returns. We expected one order.
# It matters to `list[0] = Pair{0, grow(list)}`. g++ 16.2.0 from conda-forge behaves the same.
# Seen: g++ "left right, right left", clang "right left, right left" (braces, then a function).
# Fails if that changes. Unpacks the pinned compilers into a temporary folder; the libraries that
# they need come with `./dev build`.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
apt-get download g++-12=12.2.0-14+deb12u1 clang-19=1:19.1.7-3~deb12u1 >/dev/null 2>&1
for package in ./*.deb; do dpkg -x "$package" .; done

cat >order.cpp <<'TEXT'
struct Pair { long first, second; };
Pair& left();
long right();
Pair pair_from_right() __asm__("right");
void assign() { left() = VALUE; }
TEXT

order_of() {
    local value
    for value in 'Pair{0,right()}' 'pair_from_right()'; do
        "$1" -std=c++20 -O2 "-DVALUE=$value" -S order.cpp -o - | grep -E '^\s*(call|bl)' |
            grep -o -E 'left|right' | xargs
    done | paste -s -d, | sed 's/,/, /'
}
gcc=$(order_of usr/bin/g++-12)
clang=$(order_of usr/lib/llvm-19/bin/clang++)
echo "g++: $gcc; clang: $clang"
[[ "$gcc" == "left right, right left" && "$clang" == "right left, right left" ]]
