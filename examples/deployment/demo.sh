#!/usr/bin/env bash
# demo.sh SHOP [--stay]: starts three nodes of the shop and types commands into them. With --stay,
# the last node keeps running and takes your commands. `./dev demo cluster` runs this script.
set -euo pipefail
shop=$(realpath "$1")
work=$(mktemp -d)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$work"' EXIT
cd "$work"
declare -A keyboard screen process

tell() {
    [[ ! -t 1 ]] || sleep 2
    printf '\n%s\n' "$*"
}

# Prints the output of a node up to its next prompt.
show_screen() { # NODE
    while read -r -t 60 -u "${screen[$1]}" line; do
        [[ $line != "$1>" ]] || return 0
        echo "        $line"
    done
    cat "$1.log" >&2 && return 1
}

start() { # NODE
    echo "    \$ shop --cluster shop --store shop.db --node $1 --admin 127.0.0.1:0"
    mkfifo "$1.in" "$1.out"
    "$shop" --cluster shop --store shop.db --node "$1" --admin 127.0.0.1:0 \
        <"$1.in" >"$1.out" 2>"$1.log" &
    exec {into}>"$1.in" {from}<"$1.out"
    process[$1]=$! keyboard[$1]=$into screen[$1]=$from
    show_screen "$1"
}

on() { # NODE WORD...
    echo "    $1> ${*:2}"
    echo "${*:2}" >&"${keyboard[$1]}"
    show_screen "$1"
}

echo "One program, started three times. The nodes find each other through one SQLite file."
start a && start b && start c
dashboard=$(sed -n 's/.*dashboard: open //p' a.log)
tell "The dashboard of the cluster is at $dashboard"
tell "A cart is a grain. It lives on exactly one node, and every node can call it."
on a add ann apples && on b add ann pears && on c add bob bread && on a add eve eggs
tell "Grains can migrate while in use. Here are the (nodes) with their [carts]:"
on a move ann b && on a move bob c && on a move eve a && on c show
tell "Now we kill node b, which hosts ann's cart."
echo "    \$ kill -9 ${process[b]}"
killed=${EPOCHREALTIME/[.,]/}
{ kill -9 "${process[b]}" && wait "${process[b]}"; } 2>/dev/null || true
on a show
echo "It was back after $(((${EPOCHREALTIME/[.,]/} - killed) / 1000)) ms, with all of its items."
tell "A node that is asked to stop first migrates its grains, so no call fails."
echo "    \$ kill ${process[c]}"
kill "${process[c]}" && wait "${process[c]}"
on a show
tell "The program is examples/deployment/main.jan. For many machines, see docs/guides/cluster.md."
if [[ ${2:-} != --stay ]]; then
    echo "For the dashboard, run \`./dev demo cluster --stay\` or \`./dev demo dashboard\`."
    exit
fi
tell "Node a keeps running, with its dashboard at $dashboard"
echo "Type commands such as \`add ann plums\`. Ctrl-D ends the demo."
while read -r command; do
    on a "$command"
done
