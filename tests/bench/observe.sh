#!/usr/bin/env bash
# Measures what it costs to observe a service. `./dev bench observe` calls this script. The parts
# are the scripts in observe/: overhead, dashboard and client. Without a PART, all of them run.
#   observe.sh BUILD [--against OLDER] [--rounds N] [PART...]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/workloads.sh"
read_parts "--against --rounds" "overhead dashboard client" "$@"
((${#parts[@]} > 0)) || parts=(overhead dashboard client)

for part in "${parts[@]}"; do
    if [[ $part == overhead ]]; then
        bash "$here/observe/overhead.sh" "$build" --rounds "$rounds" "${options[@]}"
    else
        bash "$here/observe/$part.sh" "$build/bin" "$rounds"
    fi
    echo
done
