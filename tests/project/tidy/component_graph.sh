#!/bin/bash
# component_graph.sh LAYERS: prints each use of a component of the runtime that is missing from the
# USES of the user's CMakeLists.txt, directly or not. It checks the edges in LAYERS, which is the
# table of tidy.sh, and the includes of each component.cpp, which belongs to no layer.
set -euo pipefail
shopt -s nullglob

# Assigns each layer to the component whose CMakeLists.txt compiles its folder. A deeper list comes
# later, and wins.
declare -A uses component_of=(
    [stdlib]=stdlib [grain]=grains [grains]=grains [cluster]=cluster [otlp]=admin
)
while read -r list; do
    text=$(<"$list") part=${list%/*}
    while [[ $text =~ janus_(add|extend)_component\(([a-z]+)([^\)]*)\)(.*) ]]; do
        kind=${BASH_REMATCH[1]} name=${BASH_REMATCH[2]} arguments=${BASH_REMATCH[3]}
        text=${BASH_REMATCH[4]}
        if [[ $kind == add && $arguments =~ USES([a-z[:space:]]*) ]]; then
            uses[$name]=${BASH_REMATCH[1]}
        fi
        folders=("$part")
        if [[ $arguments =~ FOLDERS([a-z./[:space:]]*) ]]; then
            folders=($(printf "$part/%s\n" ${BASH_REMATCH[1]}))
        fi
        for folder in "${folders[@]}"; do
            for layer in $(find "$folder" -type d -regex '.*/src/[^/]*'); do
                component_of[${layer##*/}]=$name
            done
        done
    done
done < <(find runtime-lib -name CMakeLists.txt | LC_ALL=C sort)

may_use() { # COMPONENT OTHER
    [[ $1 != "$2" ]] || return 0
    local used
    for used in ${uses[$1]:-}; do
        if may_use "$used" "$2"; then return 0; fi
    done
    return 1
}

check_edge() { # PLACE LAYER USED_LAYER
    local from=${component_of[$2]:-} to=${component_of[$3]:-}
    if [[ -n $from && -n $to ]] && ! may_use "$from" "$to"; then
        echo "$1: $2 uses $3, but the component $from may not use $to"
    fi
}

while IFS=: read -r layer used_layers; do
    for used in $used_layers; do
        check_edge tests/project/tidy/tidy.sh:1 "$layer" "$used"
    done
done <<<"$1"

for file in runtime-lib/{*,*/*}/src/{,*/}component.cpp; do
    layer=${file%/component.cpp}
    layer=${layer%/src}
    while read -r line used; do
        check_edge "$file:$line" "${layer##*/}" "$used"
    done < <(awk -F '["/]' '/^#include "/ { print FNR, $2 }' "$file")
done
