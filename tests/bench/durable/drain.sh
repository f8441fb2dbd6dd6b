#!/usr/bin/env bash
# Measures how long a node with 250,000 idle grains takes from SIGTERM to its end, on PostgreSQL.
# Another node has just called all of them. Grains with `on_migrate` migrate one by one, and are the
# baseline for those with no hook and those with `on_deactivate`.
#   drain.sh BUILD [--json FILE] [--grains N]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../workloads.sh"
source "$here/../nodes.sh"
grains=250000 options=()
while (($# > 0)); do
    if [[ $1 == --grains ]]; then grains=$2 && shift; else options+=("$1"); fi
    shift
done
read_comparison --with-json "${options[@]}"

work="$(mktemp -d -p /var/tmp)" server="$(mktemp -d -p /var/tmp)"
postgresql() { bash "$here/../../harness/postgresql.sh" "$1" "$server" "${@:2}"; }
trap 'kill_nodes; postgresql kill >/dev/null || true; rm -rf "$work" "$server"' EXIT
cd "$work"
"${builds[now]}/bin/janusc" build "$here/drain.jan" -o drain
mkfifo {host,caller,successor}.{in,out}
postgresql start
postmaster=$(sed -n 1p "$server/data/postmaster.pid")

# Opening a named pipe for both reading and writing does not wait for the other end.
run_node() { # NODE OPTION...
    exec ./drain --store "postgresql:///$hook?user=janus&host=$server" --cluster bench \
        --listen 127.0.0.1:0 --workers 1 --drain 10m "${@:2}" <>"$1.in" 1<>"$1.out"
}

add() { # STEP COUNT
    echo "$hook $grains $1 $2" >caller.in
    until read -r -t 1 _ <>caller.out; do
        kill -0 "${process[caller]}" 2>/dev/null || give_up "a call has failed"
    done
}

# This script inherits the time of a node that has ended.
total_cpu() { cpu_seconds $$ "${process[@]}" "$postmaster" $(pgrep -P "$postmaster"); }

format='%-16s%10s%14s%14s\n'
printf "$format" drain seconds "CPU seconds" "times faster"
for hook in on_migrate on_deactivate no_hook; do
    postgresql sql "CREATE DATABASE $hook" >/dev/null
    join_node host run_node host --offers counters
    join_node caller run_node caller
    add 1 1
    sleep 1.5 # the last grains become idle
    join_node successor run_node successor --offers counters
    await has_said host "'successor' is up"
    cpu=$(total_cpu) begun=$EPOCHREALTIME
    end_node host TERM
    seconds=$(compute "$EPOCHREALTIME - $begun" 2) cpu=$(compute "$(total_cpu) - $cpu" 2)
    ! has_said host "--drain is over" || give_up "the drain is incomplete"
    add 100 2
    kill_nodes
    baseline=${baseline:-$seconds}
    printf "$format" "$hook" "$seconds" "$cpu" "$(compute "$baseline / $seconds" 1)"
    printf '{"name": "drain %s", "seconds": %s, "cpu_seconds": %s}\n' "$hook" "$seconds" "$cpu" \
        >>"$json"
done
