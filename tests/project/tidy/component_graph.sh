#!/bin/bash
# component_graph.sh LAYERS: prints each use of a component of the runtime that is missing from the
# USES of the user's CMakeLists.txt, directly or not. It checks the edges in LAYERS, which is the
# table of tidy.sh, and the includes of each component.cpp, which belongs to no layer.
set -euo pipefail
shopt -s nullglob

declare -A component_of=([grain]=grains) uses
for folder in runtime-lib/src/*/*/ runtime-lib/src/*/; do
    IFS=/ read -r _ _ component layer <<<"${folder%/}"
    component_of[${layer:-$component}]=$component
done
for list in runtime-lib/src/*/CMakeLists.txt; do
    if [[ $(<"$list") =~ \
        janus_add_component\(([a-z]+)(\ ON_DEMAND)?([[:space:]]+USES([a-z[:space:]]*))? ]]; then
        uses[${BASH_REMATCH[1]}]=${BASH_REMATCH[4]}
    fi
done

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

for file in runtime-lib/src/*/component.cpp; do
    IFS=/ read -r _ _ component _ <<<"$file"
    while read -r line used; do
        check_edge "$file:$line" "$component" "$used"
    done < <(awk -F '["/]' '/^#include "/ { print FNR, $2 }' "$file")
done
