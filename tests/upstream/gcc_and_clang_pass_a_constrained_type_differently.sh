#!/usr/bin/env bash
# g++ 12.2.0 and clang 19.1.7 (Debian 12, x86-64). A class template has a move constructor whose
# `requires` is false. clang ignores it, as C++20 says; g++ counts it, unless a defaulted twin of
# the same signature stands beside it. Both announce __cpp_concepts 202002. So one passes the type
# in a register and the other in memory, and their objects link without a word. We expected them to
# agree; it matters to every optional or variant that is trivial when its content is.
# Seen: g++ "memory register", clang "register register" (without and with the twin).
# Fails if that changes. Unpacks the pinned compilers into a temporary folder; the libraries that
# they need come with `./dev build`.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
apt-get download g++-12=12.2.0-14+deb12u1 clang-19=1:19.1.7-3~deb12u1 >/dev/null 2>&1
for package in ./*.deb; do dpkg -x "$package" .; done

cat >held.cpp <<'TEXT'
template <bool plain> struct Held {
    long value;
    Held(Held const&) = default;
    Held(Held&& other) requires(!plain) : value(other.value) {}
#if TWIN
    Held(Held&&) requires plain = default;
#endif
};
long read(Held<true> held) { return held.value; }
TEXT

passed_by() {
    local twin code
    for twin in 0 1; do
        code=$("$1" -std=c++20 -O2 -DTWIN=$twin -S held.cpp -o -) || return
        [[ "$code" == *"(%rdi)"* ]] && echo memory || echo register
    done | xargs
}
gcc=$(passed_by usr/bin/g++-12)
clang=$(passed_by usr/lib/llvm-19/bin/clang++)
echo "g++: $gcc; clang: $clang"
[[ "$gcc" == "memory register" && "$clang" == "register register" ]]
