#!/usr/bin/env bash
# demo.sh GAME_SERVER [FIRST_PORT]: starts three nodes with bots, and kills the one that you choose.
# `./dev demo game_server` runs this script, after it has generated public/api.js.
set -euo pipefail
server=$(realpath "$1") first_port=${2:-8080}
cd "$(dirname "${BASH_SOURCE[0]}")"
work=$(mktemp -d)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$work"' EXIT
trap 'exit 0' INT TERM
declare -A process

start() { # NODE
    rm -f "$work/$1.log"
    "$server" --cluster world --store "$work/world.db" --node "$1" --bots 15 \
        --port $((first_port + $1 - 1)) --ports "$(seq -s , "$first_port" $((first_port + 2)))" \
        </dev/null >"$work/$1.log" 2>&1 &
    process[$1]=$!
    until grep -qs "^Open" "$work/$1.log"; do
        kill -0 "${process[$1]}" 2>/dev/null || { cat "$work/$1.log" >&2 && exit 1; }
        sleep 0.1
    done
}

for node in 1 2 3; do
    start "$node"
done
echo "Open http://localhost:$first_port, which is node 1. Nodes 2 and 3 have the next two ports."
echo "Press 1, 2 or 3 to kill that node while you play, and Ctrl-C to end."
while read -rsn 1 node; do
    [[ $node == [123] ]] || continue
    echo "Killing node $node: kill -9 ${process[$node]}"
    { kill -9 "${process[$node]}" && wait "${process[$node]}"; } 2>/dev/null || true
    sleep 8
    start "$node"
    echo "Node $node is back."
done
wait
