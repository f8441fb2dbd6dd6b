#!/bin/bash
# runtime_map.sh ROOT [--update]: prints what is untrue in the map of runtime-lib/README.md, and
# whether the runtime has outgrown the budget that the map states. --update rewrites the sizes.
#
# A size is rounded to hundreds. It may be off by 3 % or 100 lines, so that a small change need not
# touch the map. The budget is compared with the exact size. No size counts the code for Windows.
set -euo pipefail
export LC_ALL=C
shopt -s nullglob

cd "$1/runtime-lib"
page=runtime-lib/README.md
runtime=(values actors wire stdlib transport grains cluster main)

lines_in() { # FOLDER...
    find "$@" -path '*/platform/windows' -prune -o \
        -regex '.*[.][ch]pp' -exec cat {} + -o -name '*.py' -exec cat {} + | wc -l
}
rounded() { sed -E 's/([0-9])([0-9]{3})$/\1,\2/' <<<"$((($1 + 50) / 100 * 100))"; }

# Checks the row of a part. The row of the whole runtime is named `runtime`.
check_row() { # PART LINES
    local number cell stated row='^[|] [*`]*\(The \)\?'$1'[*`]* [|]'
    number=$(sed -n "\#$row#=" README.md)
    if [[ -z $number ]]; then
        echo "$page:1: the map lacks $1"
        return
    fi
    if [[ $mode == --update ]]; then
        sed -i -E "${number}s/[|] [0-9,]+ [|]/| $(rounded "$2") |/" README.md
    fi
    cell=$(sed -n -E "${number}s/.*[|] ([0-9,]+) [|].*/\1/p" README.md)
    stated=${cell//,/}
    local error=$((stated > $2 ? stated - $2 : $2 - stated))
    if ((error > 100 && error * 100 > $2 * 3)); then
        echo "$page:$number: $1 has $2 lines; run tests/project/tidy/runtime_map.sh . --update"
    fi
}

mode=${2:-}
for part in "${runtime[@]}" {stores,libs,tools}/*/; do
    [[ ! -d $part ]] || check_row "${part%/}" "$(lines_in "$part")"
done
total=$(lines_in "${runtime[@]}")
check_row runtime "$total"

budget=$(sed -n -E 's/.*budget is ([0-9,]+) lines.*/\1/p' README.md | tr -d ,)
if ((total > ${budget:-0})); then
    echo "$page:1: the runtime has $total lines, but its budget is ${budget:-missing}"
fi

# The link in a part's row is the file to read first, which must belong to that part.
while read -r number part file; do
    if [[ $file != "$part"/* || ! -f $file ]]; then
        echo "$page:$number: $part has no file $file"
    fi
done < <(awk -F '[`()]' '/^[|] `/ { print FNR, $2, $(NF - 1) }' README.md)
