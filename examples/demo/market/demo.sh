#!/usr/bin/env bash
# demo.sh MARKET: runs three nodes of the market until they are interrupted, and prints the address
# of their dashboard. `./dev demo dashboard` runs this script.
set -euo pipefail
market=$(realpath "$1")
work=$(mktemp -d)
trap 'jobs -p | xargs -r kill 2>/dev/null; wait; rm -rf "$work"' EXIT
cd "$work"

start() { # NODE [CUSTOMER]
    : >"$1.log"
    "$market" --cluster market --store market.db --node "$1" --admin 127.0.0.1:0 "${@:2}" \
        2>>"$1.log" &
    until grep -q 'dashboard: ' "$1.log"; do
        kill -0 $! 2>/dev/null || { cat "$1.log" >&2 && exit 1; }
        sleep 0.1
    done
    echo "node $1 (process $!): $(sed -n 's/.*dashboard: open //p' "$1.log")"
}

start a ann
start b
start c
echo
echo "Open any of these addresses. Each of them shows the whole cluster."
echo "Find the busiest cart, retry its dead letter, and \`kill -9\` a node. Ctrl-C ends the demo."
wait
