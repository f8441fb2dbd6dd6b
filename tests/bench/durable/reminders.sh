#!/usr/bin/env bash
# Measures a million reminders that are due at one moment, in the process that has set them and
# after a restart, against activating and writing the same grains with calls. The reminders recur
# after --period seconds, which must be enough to set them.
#   reminders.sh BUILD [--json FILE] [--grains N] [--period SECONDS] [--engine sqlite|postgresql]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../workloads.sh"
source "$here/../nodes.sh"
grains=1000000 period=400 engines=(sqlite postgresql) options=()
while (($# > 0)); do
    case $1 in
    --grains) grains=$2 && shift ;;
    --period) period=$2 && shift ;;
    --engine) engines=("$2") && shift ;;
    *) options+=("$1") ;;
    esac
    shift
done
read_comparison --with-json "${options[@]}"

work="$(mktemp -d -p /var/tmp)" server="$(mktemp -d -p /var/tmp)"
postgresql() { bash "$here/../../harness/postgresql.sh" "$1" "$server" "${@:2}"; }
trap 'kill_nodes; postgresql kill >/dev/null || true; rm -rf "$work" "$server"' EXIT
cd "$work"
"${builds[now]}/bin/janusc" build "$here/reminders.jan" -o reminders

cpu_with_server() {
    local pids=("${process[a]}")
    if [[ $engine == postgresql ]]; then
        pids+=("$(sed -n 1p "$server/data/postmaster.pid")")
        pids+=($(pgrep -P "${pids[1]}"))
    fi
    cpu_seconds "${pids[@]}"
}

# Leaves the rate, the CPU time for each grain, the peak memory and the figures of the calls in the
# file MODE.
run() { # MODE
    local before elapsed_ms slowest_ms failures
    ./reminders --store "$store" -- "$1" "$grains" "${due}000" "${period}000" \
        >lines 2>a.log &
    process[a]=$!
    {
        read -r _ && before=$(cpu_with_server) && read -r _ elapsed_ms slowest_ms failures &&
            read -r _ || give_up "the program has ended"
        echo $((grains * 1000 / elapsed_ms)) \
            "$(compute "($(cpu_with_server) - $before) * 1e6 / $grains")" \
            "$(awk '/^VmHWM/ { print int($2 / 1024) }' "/proc/${process[a]}/status")" \
            "$slowest_ms" "$failures" >"$1"
        kill_nodes
    } <lines
}

mkfifo lines
format='%-22s%10s%11s%8s%9s%14s%14s\n'
printf "$format" reminders "grains/s" "of direct" "CPU us" "peak MB" "slowest call" "failed calls"
for engine in "${engines[@]}"; do
    store=store.db
    if [[ $engine == postgresql ]]; then
        postgresql start
        store="postgresql:///postgres?user=janus&host=$server"
    fi
    due=$((EPOCHSECONDS + period))
    run running
    run direct
    sleep $((due + period + 1 - EPOCHSECONDS))
    run restarted
    read -r direct_rate _ <direct
    for mode in direct running restarted; do
        read -r rate cpu_us peak_mb slowest_ms failures <"$mode"
        printf "$format" "$engine, $mode" "$rate" "$(compute "$rate / $direct_rate" 2)" \
            "$cpu_us" "$peak_mb" "$slowest_ms ms" "$failures"
        printf '{"name": "reminders %s %s", "per_second": %s, "cpu_us": %s, "failures": %s}\n' \
            "$engine" "$mode" "$rate" "$cpu_us" "$failures" >>"$json"
    done
done
