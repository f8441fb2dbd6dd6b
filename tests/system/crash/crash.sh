#!/usr/bin/env bash
# crash.sh LEDGERS [--store sqlite|postgresql|FILE|URL] [--kills N]: repeatedly kills the program
# under load, and checks that every acknowledged write is stored exactly once and in order. `sqlite`
# and `postgresql` create temporary stores, and every tenth kill also kills the temporary server.
# With --nodes N the program runs as a cluster, and --freeze SECONDS and --cut route|proxy add
# further faults; see cluster_faults.sh.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
arguments=("$@")
program=$(realpath "$1")
shift
store=sqlite
kills=20
nodes=1
freeze=30
cut=
while (($# > 0)); do
    case "$1" in
    --store) store="${2:-}" ;;
    --nodes) nodes="${2:-}" ;;
    --freeze) freeze="${2:-}" ;;
    --cut) cut="${2:-}" ;;
    --kills) kills="${2:-}" ;;
    *) echo "crash: unknown option '$1'" >&2 && exit 2 ;;
    esac
    shift 2 || break
done
for count in kills nodes freeze; do
    [[ "${!count}" =~ ^[1-9][0-9]*$ ]] || { echo "crash: --$count needs a number" >&2 && exit 2; }
done
[[ $cut =~ ^(route|proxy|)$ ]] || { echo "crash: --cut is route or proxy" >&2 && exit 2; }
# Run in a private network namespace, in which a route can cut the links between nodes. That needs
# permission to create one, and a store that does not use the network.
if [[ $nodes != 1 && $cut != proxy && $store != *://* && -z ${own_network:-} ]] &&
    unshare -n ip link set lo up 2>/dev/null; then
    own_network=yes exec unshare -n bash "$0" "${arguments[@]}"
fi
if [[ $cut == route && -z ${own_network:-} ]]; then
    echo "crash: no network namespace for --cut route; take --cut proxy" >&2 && exit 2
fi

work=$(mktemp -d)
server() { bash "$here/../../harness/postgresql.sh" "$1" "$work"; }
source "$here/../../harness/nodes.sh"
declare -A proxy=()
trap 'kill_nodes; kill "${proxy[@]}" 2>/dev/null || true
    [[ ! -d "$work/data" ]] || server kill; rm -rf "$work"' EXIT
case "$store" in
sqlite) store=$work/store.db ;;
postgresql)
    server start
    store="postgresql:///postgres?user=janus&host=$work"
    ;;
*://*) ;;
*) store=$(realpath "$store") ;;
esac
cd "$work"
mkfifo "$work/lines"

# Runs the writer and kills it after a random amount of output. One run in eight is killed while it
# starts.
run_and_kill() {
    "$program" --store "$store" write "$name" "$run" >"$work/lines" &
    local victim=$! status=0
    {
        if ((RANDOM % 8 == 0)); then
            timeout "0.00$((1 + RANDOM % 9))" tail -f /dev/null || true
        else
            head -c $((1 + RANDOM))
        fi
        if [[ -d "$work/data" ]] && ((run % 10 == 5)); then
            { server kill && server start; } </dev/null >&2
            head -c 100000 # more than a pipe holds: the program goes on with the new server
        fi
        kill -9 $victim || true
        cat
        echo
    } <"$work/lines" >>"$work/history"
    wait $victim || status=$?
    # The exit code 2 means that the store's server was down when the writer started.
    ((status == 137 || (status == 2 && run % 10 == 5))) ||
        give_up "exit code $status after $run kills"
} 2>>errors.log

((nodes == 1)) || source "$here/cluster_faults.sh"

# Switch to new grains every 50 runs, because otherwise all grains would be large and slow to
# activate.
acknowledged=0
for ((run = 1; run <= kills; ++run)); do
    name="${work##*/} $(((run - 1) / 50))"
    run_and_kill
    if ((run % 50 == 0 || run == kills)); then
        for node in "${!process[@]}"; do end_node "$node" TERM; done
        "$program" --store "$store" dump "$name" >>"$work/history" ||
            give_up "no dump after $run kills"
        verdict=$(python3 -B "$here/../faults/linearizability.py" <"$work/history") ||
            give_up "after $run kills: $verdict"
        acknowledged=$((acknowledged + verdict))
        rm "$work/history"
    fi
done
((acknowledged > 0)) || give_up "nothing was acknowledged"
echo "$kills kills, $acknowledged acknowledged writes: none lost, doubled or out of order"
((nodes == 1)) ||
    echo "on $nodes nodes, with $drains drains, $freezes freezes and $cuts cuts by $cut"
