#!/usr/bin/env bash
# Counts the instructions of loops that could copy a collection, against their best hand-written
# forms, those of three programs against plain C++, and those of a set with chosen keys against
# plain ones. Each count excludes that of the same run without elements. Fails if the outputs differ
# or a ratio exceeds its limit. `./dev bench values` calls this script.
#   values.sh BUILD
set -euo pipefail
shopt -s inherit_errexit

(($# == 1)) || { echo "bench: values takes no options" >&2 && exit 2; }
sources="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)/values"
janusc="$(realpath "$1")/bin/janusc"
export JANUS_CXX="${CXX:-g++}"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
cd "$work"

instructions() { # OUTPUT COMMAND...
    valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=counts --log-file=log \
        "${@:2}" >"$1"
    sed -n 's/^summary: //p' counts
}

# COMMAND is a list of words, in which N stands for the number of elements.
cost() { # OUTPUT COUNT COMMAND
    local words empty full
    read -r -a words <<<"$3"
    empty=$(instructions "$1" "${words[@]/#N/0}")
    full=$(instructions "$1" "${words[@]/#N/$2}")
    echo $((full - empty))
}

status=0
row() { # NAME COUNT LIMIT COMMAND BASELINE
    local measured baseline
    measured=$(cost measured.out "$2" "$4")
    baseline=$(cost baseline.out "$2" "$5")
    diff measured.out baseline.out
    awk -v name="$1" -v a="$measured" -v b="$baseline" -v limit="$3" 'BEGIN {
        is_missed = a > limit * b
        printf "%-12s%12d%12d%8.2f%s\n", name, a, b, a / b, is_missed ? "  above " limit : ""
        exit is_missed }' || status=1
}

"$janusc" build "$sources/loops.jan" -o loops >log
printf '%-12s%12s%12s%8s\n' loop natural "by hand" ratio
for name in $(sed -n 's/^func \(.*\)_natural(.*/\1/p' "$sources/loops.jan"); do
    row "$name" 4000 2 "./loops --workers 1 $name natural N word" \
        "./loops --workers 1 $name by_hand N word"
done

printf '\n%-12s%12s%12s%8s\n' program Janus C++ ratio
for name in strings maps orders; do
    "$janusc" build "$sources/$name.jan" -o "$name" >log
    "$JANUS_CXX" -std=c++20 -O2 -DNDEBUG "$sources/$name.cpp" -o "$name.plain"
    row "$name" 20000 1.2 "./$name --workers 1 N" "./$name.plain N"
done

printf '\n%-12s%12s%12s%8s\n' keys chosen plain ratio
"$janusc" build "$sources/keys.jan" -o keys >log
row integers 12000 2 "./keys --workers 1 chosen N" "./keys --workers 1 plain N"
exit $status
