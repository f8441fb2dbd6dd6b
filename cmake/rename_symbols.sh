#!/bin/sh
# rename_symbols.sh NM OBJCOPY ARCHIVE PATTERN: appends `.janus` to each symbol that matches the
# pattern. docs/internals/build.md gives the reasons.
#
# The new name depends only on the old one, so the archives agree although each is renamed alone.
# Local symbols are renamed too, because they name the groups of sections that a linker merges.
set -eu
nm=$1 objcopy=$2 archive=$3 pattern=$4

if ! command -v "$objcopy" >/dev/null; then
    echo "Janus needs objcopy. Install binutils or LLVM, and pass -DCMAKE_OBJCOPY=PATH." >&2
    exit 1
fi
trap 'rm -f "$archive.symbols" "$archive.map"' EXIT
"$nm" -P "$archive" >"$archive.symbols"
LC_ALL=C awk -v pattern="$pattern" \
    '!/:$/ && $1 ~ pattern && !seen[$1]++ { print $1, $1 ".janus" }' \
    "$archive.symbols" >"$archive.map"
if [ -s "$archive.map" ]; then
    "$objcopy" "--redefine-syms=$archive.map" "$archive"
fi
