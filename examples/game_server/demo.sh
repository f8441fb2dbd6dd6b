#!/usr/bin/env bash
# demo.sh GAME_SERVER NODES [FIRST_PORT]: starts a cluster of game servers, and keeps killing the
# node on which the latest match runs. `./dev demo game_server --nodes 3` runs this script,
# after it has generated public/api.js.
set -euo pipefail
server=$(realpath "$1") nodes=${2:-} first_port=${3:-8080}
if [[ ! $nodes =~ ^[2-9]$ ]]; then
    echo "demo: --nodes takes a number from 2 to 9, because a match needs a second node" >&2
    exit 2
fi
cd "$(dirname "${BASH_SOURCE[0]}")"
work=$(mktemp -d)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$work"' EXIT
trap 'exit 0' INT TERM
declare -A process

# A node is named after its port.
start() { # PORT
    "$server" --cluster pong --store "$work/pong.db" --node "$1" "$1" 11 \
        >>"$work/output" 2>"$work/$1.log" &
    process[$1]=$!
    until grep -qs "this node '$1' is up" "$work/$1.log"; do
        kill -0 "${process[$1]}" 2>/dev/null || { cat "$work/$1.log" >&2 && exit 1; }
        sleep 0.1
    done
}

ports=$(seq -s , "$first_port" $((first_port + nodes - 1)))
for port in ${ports//,/ }; do
    start "$port"
done
echo "Started $nodes nodes. Open these two addresses in two windows, and press Ctrl-C to end:"
echo "    http://localhost:$first_port/?ports=$ports"
echo "    http://localhost:$((first_port + 1))/?ports=$ports"

latest_match() { grep '^Match' "$work/output" | tail -1 || true; }
while true; do
    until [[ -n $(latest_match) ]]; do sleep 0.2; done
    sleep 5
    line=$(latest_match)
    port=${line##* }
    echo "$line. Killing that node: kill -9 ${process[$port]}"
    : >"$work/output"
    { kill -9 "${process[$port]}" && wait "${process[$port]}"; } 2>/dev/null || true
    sleep 2
    rm "$work/$port.log"
    start "$port"
    echo "Node $port is back."
done
