#!/usr/bin/env bash
# Measures durable messages and queries. `./dev bench durable` calls this script. The parts are the
# scripts in durable/: costs, transfers, queries, reminders and drain. Without a PART, all run.
#   durable.sh BUILD [--rounds N] [--json FILE] [PART...]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/workloads.sh"
read_parts "--rounds --json" "costs transfers queries reminders drain" "$@"
((${#parts[@]} > 0)) || parts=(costs transfers queries reminders drain)

for part in "${parts[@]}"; do
    bash "$here/durable/$part.sh" "$build" "${options[@]}"
    echo
done
