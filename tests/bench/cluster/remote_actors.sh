#!/usr/bin/env bash
# Compares a remote child, whose messages pass through its proxy, with a spawned actor on the same
# node. Each round measures both in one process. cluster.sh calls this script, which can also
# run alone.
#   remote_actors.sh BUILD [--rounds N] [--json FILE]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../workloads.sh"
source "$here/../nodes.sh"
read_comparison --with-json "$@"
work="$(mktemp -d -p /var/tmp)"
trap 'kill_nodes; rm -rf "$work"' EXIT
cd "$work"
node=("${builds[now]}/bin/cluster_node" --cluster bench --store store.db --listen 127.0.0.1:0)

for ((round = 0; round < rounds; ++round)); do
    join_node far "${node[@]}" --serve
    "${node[@]}" remote-actors 2>near.log | paste -s >>figures || give_up "the measurement"
    end_node far TERM
done

row() { # TITLE AWK_EXPRESSION
    local figure
    figure=$(awk "{ print $2 }" figures | median)
    printf '%-52s%12s\n' "$1" "$figure"
    printf '{"name": "%s", "median": %s}\n' "$1" "$figure" >>"$json"
}
row "ask to a remote child / to a spawned actor" '$2 / $1'
row "send to a remote child / to a spawned actor" '$4 / $3'
row "remote spawn and stop / remote ask" '$5 / $1'
