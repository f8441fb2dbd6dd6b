#!/usr/bin/env bash
# Measures the CPU time of a request on one node and on three, including the time of PostgreSQL.
# The three nodes first share the connections of the single node, and then each has as many.
#   cluster.sh BUILD [--against OLDER] [--rounds N] [--json FILE]
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/counter.sh" "$@"
postgresql start || exit 0
declare -A connection_counts=([1]=96 [3]="96 288")

for ((round = 0; round < rounds; ++round)); do
    for nodes in 1 3; do
        for side in "${sides[@]}"; do
            start_service "$side" $nodes postgresql
            closed_loop add 2 >/dev/null
            for connections in ${connection_counts[$nodes]}; do
                for operation in add get; do
                    measure "$side-$nodes-$connections-$operation" $operation "$connections"
                done
            done
            kill_nodes
        done
    done
done

format='%-36s%10s%10s%10s%12s%12s\n'
printf "$format" "CPU microseconds per request" now before "/ before" "/ one node" requests/s
for operation in add get; do
    for setup in 1-96 3-96 3-288; do
        title="$operation, nodes: ${setup%-*}, connections: ${setup#*-}"
        now=$(cpu_of "now-$setup-$operation")
        before=null ratio=""
        if [[ -n ${builds[before]:-} ]]; then
            before=$(cpu_of "before-$setup-$operation") && ratio=$(compute "$now / $before" 2)
        fi
        printf "$format" "$title" "$now" "${before/null/}" "$ratio" \
            "$(compute "$now / $(cpu_of "now-1-96-$operation")" 2)" \
            "$(rate_of "now-$setup-$operation")"
        printf '{"name": "%s", "now": %s, "before": %s}\n' "$title" "$now" "$before" >>"$json"
    done
done
