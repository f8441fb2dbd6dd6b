#!/usr/bin/env bash
# Compares a change to a replicated session with a remote ask and with a stored change. Each round
# measures all three in one process. cluster.sh calls this script, which can also run alone.
#   sessions.sh BUILD [--rounds N] [--json FILE]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../workloads.sh"
source "$here/../nodes.sh"
read_comparison --with-json "$@"
work="$(mktemp -d -p /var/tmp)"
trap 'kill_nodes; rm -rf "$work"' EXIT
cd "$work"
node=("${builds[now]}/bin/cluster_sessions" --cluster bench --store store.db --listen 127.0.0.1:0)

for ((round = 0; round < rounds; ++round)); do
    join_node far "${node[@]}" --serve
    "${node[@]}" >>figures 2>near.log || give_up "the measurement"
    end_node far TERM
done

row() { # TITLE AWK_EXPRESSION
    local figure
    figure=$(awk "{ print $2 }" figures | median)
    printf '%-52s%12s\n' "$1" "$figure"
    printf '{"name": "%s", "median": %s}\n' "$1" "$figure" >>"$json"
}
row "sessions: a remote ask in microseconds" '$1'
row "sessions: a session change in microseconds" '$2'
row "sessions: a change on SQLite in microseconds" '$3'
row "sessions: a change / a remote ask (target 1.5)" '$2 / $1'
