#!/usr/bin/env bash
# mold 1.10.1 with glibc 2.36 (Debian 12). mold accepts `-z pack-relative-relocs`, but does not mark
# the program as needing GLIBC_ABI_DT_RELR, so the loader refuses it. We expected a linker that
# accepts the option to make a program that starts, as GNU ld does. It matters for `janusc build`,
# which prefers mold: the option would make a service 3 % smaller.
# Seen: "error while loading shared libraries: ...: DT_RELR without GLIBC_ABI_DT_RELR dependency".
# Fails if that changes. Needs gcc and mold.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >main.c <<'C'
#include <stdio.h>
char const* text = "started";
int main(void) { return puts(text) < 0; }
C

output_with() { # LINKER
    gcc -fPIE -pie main.c -fuse-ld="$1" -Wl,-z,pack-relative-relocs
    ./a.out 2>&1 || true
}
gnu=$(output_with bfd)
mold=$(output_with mold)
echo "GNU ld: $gnu"
echo "mold: $mold"
[[ $gnu == started && $mold == *"DT_RELR without GLIBC_ABI_DT_RELR"* ]]
