#!/bin/sh
# keep_small_functions.sh NM OBJCOPY AR ARCHIVE [FAST-SOURCE...]: renames the inline functions and
# template instances in the objects of an archive that is optimised for size, except in the objects
# of the given sources. A linker keeps the first copy of such a function that it sees, so the whole
# program would otherwise append to strings with the slow code of this archive.
set -eu
nm=$1 objcopy=$2 ar=$3 archive=$4
shift 4

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
"$ar" x "$archive"
for source; do
    rm -f "${source##*/}.o"
done
# Variables keep their names, because they must stay unique. A symbol of class `n` names the group
# of sections that holds the variants of a constructor or destructor.
"$nm" --format=sysv ./*.o >symbols
LC_ALL=C awk -F ' *[|] *' '(($3 == "W" && $4 == "FUNC") || ($3 == "n" && $1 ~ /^_Z/)) &&
    !seen[$1]++ { print $1, $1 ".small.janus" }' symbols >map
[ -s map ] || exit 0
for object in ./*.o; do
    "$objcopy" --redefine-syms=map "$object"
done
"$ar" rs "$archive" ./*.o
