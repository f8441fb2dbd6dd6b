#!/usr/bin/env bash
# Measures durable messages and queries. `./dev bench durable` calls this script. The parts are the
# scripts in durable/: costs, transfers and queries. Without a PART, all of them run.
#   durable.sh BUILD [--rounds N] [--json FILE] [PART...]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/workloads.sh"
read_parts "--rounds --json" "costs transfers queries" "$@"
((${#parts[@]} > 0)) || parts=(costs transfers queries)

for part in "${parts[@]}"; do
    bash "$here/durable/$part.sh" "$build" "${options[@]}"
    echo
done
