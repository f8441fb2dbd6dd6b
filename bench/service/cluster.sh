#!/usr/bin/env bash
# Measures the CPU time of a request on one node and on three, including the time of PostgreSQL.
#   cluster.sh BUILD [--against OLDER] [--rounds N] [--json FILE]
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/counter.sh" "$@"
postgresql start || exit 0

for ((round = 0; round < rounds; ++round)); do
    for nodes in 1 3; do
        for side in "${sides[@]}"; do
            start_service "$side" $nodes postgresql
            closed_loop add 2 >/dev/null
            for operation in add get; do measure "$side-$nodes-$operation" $operation; done
            kill_nodes
        done
    done
done

format='%-36s%10s%10s%10s%12s%12s\n'
printf "$format" "CPU microseconds per request" now before "/ before" "/ one node" requests/s
for operation in add get; do
    for nodes in 1 3; do
        title="$operation, PostgreSQL, nodes: $nodes" now=$(cpu_of "now-$nodes-$operation")
        before=null ratio=""
        if [[ -n ${builds[before]:-} ]]; then
            before=$(cpu_of "before-$nodes-$operation") && ratio=$(compute "$now / $before" 2)
        fi
        printf "$format" "$title" "$now" "${before/null/}" "$ratio" \
            "$(compute "$now / $(cpu_of "now-1-$operation")" 2)" \
            "$(rate_of "now-$nodes-$operation")"
        printf '{"name": "%s", "now": %s, "before": %s}\n' "$title" "$now" "$before" >>"$json"
    done
done
