#!/usr/bin/env bash
# g++ 12.2.0 (Debian 12, x86-64). A header is precompiled with -O2, and a file that uses it is
# compiled with -O3, or with -O2 and a higher --param for inlining. g++ takes the header, says
# nothing even with -Winvalid-pch, and inlines as if the file had the header's options. We expected
# the file's options to hold, or the header to be refused; it matters to whoever gives single files
# options of their own, as CMake's COMPILE_OPTIONS of a source do.
# Seen: calls left with -O2, -O3 and the --param: "2 0 0" without the header, "2 2 2" with it.
# Fails if that changes. Unpacks the pinned compiler into a temporary folder; the libraries that it
# needs come with `./dev build`.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
apt-get download g++-12=12.2.0-14+deb12u1 >/dev/null 2>&1
dpkg -x ./*.deb .

echo 'void note(long);' >note.hpp
cat >notes.cpp <<'TEXT'
void ten(long n)
{
    note(n), note(n + 1), note(n + 2), note(n + 3), note(n + 4);
    note(n + 5), note(n + 6), note(n + 7), note(n + 8), note(n + 9);
}
void twenty(long n) { ten(n), ten(n * 2), note(0); }
TEXT

calls_left() {
    local options
    for options in -O2 -O3 "-O2 --param=max-inline-insns-auto=70"; do
        # shellcheck disable=SC2086 # the last value holds two options
        usr/bin/g++-12 $options -Winvalid-pch -Werror -include note.hpp -S notes.cpp
        grep -c 'call.*ten' notes.s || true
    done | xargs
}
without=$(calls_left)
usr/bin/g++-12 -O2 -x c++-header note.hpp
with=$(calls_left)
echo "without the header: $without; with it: $with"
[[ "$without" == "2 0 0" && "$with" == "2 2 2" ]]
