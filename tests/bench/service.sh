#!/usr/bin/env bash
# Measures a durable counter behind HTTP. `./dev bench service` calls this script. The parts are
# the scripts in service/: peers, cluster, overload, memory, state and sql. By default, all run.
# The parts million, which is a long form of memory, and limit run only if they are named.
#   service.sh BUILD [--against OLDER] [--rounds N] [--json FILE] [--svg FILE] [PART...]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/workloads.sh"
read_parts "--against --rounds --json --svg" \
    "peers cluster overload memory state sql million limit" "$@"
((${#parts[@]} > 0)) || parts=(peers cluster overload memory state sql)

for part in "${parts[@]}"; do
    if [[ $part == million ]]; then
        bash "$here/service/memory.sh" "$build" "${options[@]}" --million
    else
        bash "$here/service/$part.sh" "$build" "${options[@]}"
    fi
    echo
done
