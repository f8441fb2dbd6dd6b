#!/usr/bin/env bash
# Measures what it costs to observe a service. `./dev bench observe` calls this script. The parts
# are the scripts in observe/: overhead, dashboard and client. Without a PART, all of them run.
#   observe.sh BUILD [--against OLDER] [--rounds N] [PART...]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/workloads.sh"
build=$(realpath "$1") against=() rounds=5 parts=()
shift
while (($# > 0)); do
    case "$1" in
    --against) against=("$1" "${2:-}") && shift ;;
    --rounds) rounds=${2:-} && shift ;;
    overhead | dashboard | client) parts+=("$1") ;;
    *) echo "bench: unknown option or part '$1' (see ./dev --help)" >&2 && exit 2 ;;
    esac
    shift || break
done
check_rounds
((${#parts[@]} > 0)) || parts=(overhead dashboard client)

for part in "${parts[@]}"; do
    if [[ $part == overhead ]]; then
        bash "$here/observe/overhead.sh" "$build" "${against[@]}" --rounds "$rounds"
    else
        bash "$here/observe/$part.sh" "$build/bin" "$rounds"
    fi
    echo
done
