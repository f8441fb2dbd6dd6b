#!/usr/bin/env bash
# Measures workflows. `./dev bench workflows` calls this script. The parts sqlite, postgresql,
# restate, dbos and temporal measure the CPU time of all servers for a workflow of five steps that
# is started and awaited over HTTP. `age` compares an old workflow with young ones, and `memory`
# puts a million to sleep. Restate and Temporal listen on fixed ports of the loopback interface.
#   workflows.sh BUILD [--rounds N] [PART...]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/workloads.sh"
source "$here/npm_peers.sh"
source "$here/nodes.sh"
read_parts --rounds "sqlite postgresql restate dbos temporal age memory" "$1" --rounds 3 "${@:2}"
seconds=${SECONDS_PER_RUN:-5} packages=$build/workflow-packages work="$(mktemp -d -p /var/tmp)"
postgresql() { bash "$here/../harness/postgresql.sh" "$1" "$work" "${@:2}"; }
trap 'kill_nodes; postgresql kill >/dev/null || true; rm -rf "$work"' EXIT
cd "$work"
ulimit -n "$(ulimit -H -n)"
"$build/bin/janusc" build "$here/workflows/flows.jan" -o flows

has_postgresql() { [[ -d data ]] || postgresql start; }
has_peers() {
    install_npm_peers "$packages" "${restate_packages[@]}" @dbos-inc/dbos-sdk@5.3.0 \
        @temporalio/{client,workflow,worker}@1.28.0
}
has_temporal() {
    [[ -d $packages/temporal ]] || micromamba create --quiet --yes --prefix "$packages/temporal" \
        --override-channels --channel conda-forge temporalio-cli >/dev/null
}
is_available() { # SYSTEM
    case $1 in
    postgresql) has_postgresql ;;
    restate) has_peers ;;
    dbos) has_peers && has_postgresql ;;
    temporal) has_peers && has_temporal ;;
    esac
}

# -- Each of these starts a system on an empty store, which writes its port to service.port.

start_janus() { start_node service env -u JANUS_NODE ./flows --store "$@" >service.port; }
start_sqlite() { start_janus store.db serve; }
start_postgresql() { start_janus "postgresql:///postgres?user=janus&host=$work" serve; }
start_restate() { run_restate "$here/workflows/restate.js" && echo 8080 >service.port; }
start_dbos() { start_node service node "$here/workflows/dbos.js" "$work" >dbos.out; }
start_temporal() {
    local temporal=$packages/temporal/bin/temporal
    start_node temporal env TEMPORAL_VERSION_CHECK_DISABLED=1 "$temporal" server start-dev \
        --headless --ip 127.0.0.1 --log-level error --db-filename store.db \
        --sqlite-pragma journal_mode=WAL >temporal.out
    await grep -q 7233 temporal.out
    start_node service node "$here/workflows/temporal.js"
}

empty_stores() {
    rm -rf store.db* service.port
    [[ ! -d data ]] || postgresql sql "SET client_min_messages = error;
        DROP SCHEMA IF EXISTS public, dbos CASCADE; CREATE SCHEMA public"
}

cpu_of_servers() { # SYSTEM
    local pids=("${process[@]}") postmaster
    if [[ $1 == postgresql || $1 == dbos ]]; then
        read -r postmaster <data/postmaster.pid
        pids+=("$postmaster" $(pgrep -P "$postmaster"))
    fi
    cpu_seconds "${pids[@]}"
}

# Prints the CPU milliseconds for each workflow. The workflows that the end of a run interrupts are
# counted as complete, which favours the slower systems.
run_load() { # SYSTEM CONNECTIONS SECONDS
    local before count wrong
    before=$(cpu_of_servers "$1")
    read -r count wrong < <(wrk -t 1 -c "$2" -d "$3" --timeout 60 \
        -s "$here/workflows/requests.lua" "http://127.0.0.1:$(<service.port)" |
        sed -n 's/^result//p')
    ((wrong == 0 && $3 < 100)) || give_up "$wrong of $count workflows on $1 have failed"
    sleep 1
    if ((count < 2 * $2)); then # The interrupted workflows would distort the figure.
        run_load "$1" "$2" $((2 * $3))
        return
    fi
    compute "1000 * ($(cpu_of_servers "$1") - $before) / ($count + $2)" 3
}

# Each system counts with the number of workflows in flight that suits it best.
measure() { # SYSTEM
    local choices=(64 512) warm_up=$((2 * seconds)) connections
    [[ $1 != temporal ]] || choices=(8 32)
    [[ $1 != *sql* ]] || warm_up=1 # the others have just-in-time compilers
    empty_stores
    "start_$1"
    await test -s service.port
    await curl --silent --fail --json 0 "127.0.0.1:$(<service.port)/Flow/first/run" >/dev/null
    run_load "$1" "${choices[0]}" $warm_up >/dev/null
    for connections in "${choices[@]}"; do
        run_load "$1" "$connections" "$seconds" >>"$1.$connections.ms"
    done
    kill_nodes
}

best_of() { for file in "$1".*.ms; do median <"$file"; done | sort -n | sed -n 1p; } # SYSTEM

print_costs() {
    local format='%-52s%8s%16s%20s   %s\n' system engine ratios file each
    local -A title=([sqlite]="Janus on SQLite" [postgresql]="Janus on PostgreSQL" [restate]=Restate
        [dbos]=DBOS [temporal]="Temporal's development server, local activities")
    printf "$format" "five steps" "CPU ms" "this / SQLite" "this / PostgreSQL" "in flight: ms"
    for system in "${systems[@]}"; do
        ratios=() each=""
        for engine in sqlite postgresql; do
            ratios+=(-)
            ! is_wanted $engine "${systems[@]}" ||
                ratios[-1]=$(compute "$(best_of "$system") / $(best_of $engine)" 1)
        done
        for file in "$system".*.ms; do each+="${file//[^0-9]/}: $(median <"$file")  "; done
        printf "$format" "${title[$system]}" "$(best_of "$system")" "${ratios[@]}" "$each"
    done
}

systems=()
for system in sqlite postgresql restate dbos temporal; do
    if is_wanted $system "${parts[@]}" && is_available $system; then systems+=("$system"); fi
done
for ((round = 0; round < rounds; ++round)); do
    for system in "${systems[@]}"; do measure "$system"; done
done
((${#systems[@]} == 0)) || print_costs

if is_wanted age "${parts[@]}"; then
    empty_stores
    read -r -a times < <(./flows --store store.db age 100000)
    printf '%s: %s µs after 10 steps, %s µs after 100,000 steps, %s times\n' \
        "a step" "${times[@]:0:2}" "$(compute "${times[1]} / ${times[0]}" 2)" \
        "a recovery" "${times[@]:2:2}" "$(compute "${times[3]} / ${times[2]}" 2)"
fi
if is_wanted memory "${parts[@]}"; then
    empty_stores
    start_janus store.db sleep 1000000
    until [[ -s service.port ]]; do kill -0 "${process[service]}" && sleep 1 || give_up sleep; done
    awk '/^VmHWM/ { printf "a million sleeping workflows: at most %d MB\n", $2 * 1.024 / 1000 }' \
        "/proc/${process[service]}/status"
fi
