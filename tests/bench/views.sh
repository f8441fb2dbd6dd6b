#!/usr/bin/env bash
# Compares live views (views) and a world with inputs (world) with Colyseus, and generated calls
# with a hand-written route (calls). It finds how many players one core holds, also in an older
# build (players), and sends one grain a million calls (million). Stored grains use SQLite.
#   views.sh BUILD [--against OLDER] [--rounds N] [PART...]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/workloads.sh"
source "$here/nodes.sh"
source "$here/npm_peers.sh"
read_parts "--against --rounds" "views world players calls million" "$1" --rounds 1 "${@:2}"
read_comparison "$build" "${options[@]}"
seconds=${SECONDS_PER_RUN:-5} work="$(mktemp -d -p /var/tmp)" runs=0 sides=()
trap 'kill_nodes; rm -rf "$work"' EXIT
cd "$work"
ulimit -n "$(ulimit -Hn)"

compile() { # PROGRAM [BUILD]
    [[ -x $1 ]] || "${2:-$build}/bin/janusc" build "$here/views/$1.jan" -o "$1"
}

# Sets port, and process[server].
start_server() { # COMMAND...
    rm -f room.db* server.port
    start_node server env -u JANUS_NODE NODE_ENV=production "$@" >server.port
    await grep -qsE '^[0-9]+$' server.port
    port=$(grep -E '^[0-9]+$' server.port)
}

column_of() { cut -d ' ' -f "$2" "$1.figures" | median; } # SIDE COLUMN
figure() { compute "$(column_of "$1" "$2")" "${3:-0}"; }  # SIDE COLUMN [DIGITS]

ratio() { # SIDE OTHER COLUMN
    [[ -f $2.figures ]] || { echo - && return; }
    compute "$(column_of "$1" "$3") / $(column_of "$2" "$3")" 2
}

# Sets sides.
prepare_clients() {
    ((${#sides[@]} == 0)) || return 0
    sides=(janus stored)
    ! install_npm_peers "$build/views-packages" @colyseus/{core@0.18.17,ws-transport@0.18.4} \
        @colyseus/schema@5.0.34 express@5.1.0 @colyseus/sdk@0.18.4 || sides+=(colyseus)
    # A module finds its packages only in the folders above it.
    cp "$here"/views/*.mjs . && ln -s "$NODE_PATH" node_modules
    "$build/bin/janusc" api javascript "$here/views/room.jan" >api.mjs
}

# Writes a line of SIDE.figures for each side and round.
compare_sides() { # PROGRAM WORKLOAD
    local side round
    rm -f ./*.figures
    for ((round = 0; round < rounds; ++round)); do
        for side in "${sides[@]}"; do
            if [[ $side == colyseus ]]; then
                start_server node colyseus.mjs
            else
                start_server "./$1" --store room.db
            fi
            node viewers.mjs "$side" "$2" "$port" "${process[server]}" "$seconds" >>"$side.figures"
            end_node server KILL
        done
    done
}

measure_views() {
    local view side format='%-14s%8s%10s%8s%11s%16s%18s\n'
    prepare_clients
    compile room
    printf "$format" "200 viewers" view "CPU us" bytes updates/s "CPU / Colyseus" "bytes / Colyseus"
    for view in All Near; do
        compare_sides room $view
        for side in "${sides[@]}"; do
            printf "$format" "$side" "$([[ $view == All ]] && echo shared || echo own)" \
                "$(figure "$side" 1 1)" "$(figure "$side" 2 1)" "$(figure "$side" 3)" \
                "$(ratio "$side" colyseus 1)" "$(ratio "$side" colyseus 2)"
        done
    done
}

measure_world() {
    local side format='%-14s%8s%7s%11s%8s%10s%18s%7s%7s\n'
    prepare_clients
    compile world
    compare_sides world world
    printf "$format" "300 players" "CPU us" bytes updates/s "p99 ms" "input us" \
        "/ Colyseus: CPU" bytes input
    for side in "${sides[@]}"; do
        printf "$format" "$side" "$(figure "$side" 1 1)" "$(figure "$side" 2 1)" \
            "$(figure "$side" 3)" "$(figure "$side" 4)" "$(figure "$side" 5 1)" \
            "$(ratio "$side" colyseus 1)" "$(ratio "$side" colyseus 2)" \
            "$(ratio "$side" colyseus 5)"
    done
}

# The server has one core, and the players have another. An older build steers with calls.
measure_players() {
    local side round cores format='%-14s%9s%8s%14s%15s%17s\n'
    local -A programs=([janus]=world)
    read -ra cores < <(python3 -c 'import os; print(*sorted(os.sched_getaffinity(0)))')
    prepare_clients
    compile world
    if [[ -v builds[before] ]]; then
        programs[older]=world_with_calls
        compile world_with_calls "${builds[before]}"
    fi
    rm -f ./*.figures
    for ((round = 0; round < rounds; ++round)); do
        for side in "${!programs[@]}"; do
            start_server taskset -c "${cores[0]}" "./${programs[$side]}" --store room.db --workers 1
            taskset -c "${cores[-1]}" node viewers.mjs "$side" players "$port" \
                "${process[server]}" 2 >>"$side.figures"
            end_node server KILL
        done
    done
    printf "$format" "one core" players "p99 ms" "server CPU %" "players CPU %" "players / older"
    for side in "${!programs[@]}"; do
        printf "$format" "$side" "$(figure "$side" 1)" "$(figure "$side" 2)" "$(figure "$side" 3)" \
            "$(figure "$side" 4)" "$(ratio "$side" older 1)"
    done
}

# Sets succeeded and elapsed.
load() { # ROUTE CLIENTS COUNTERS
    local failed
    ((++runs))
    read -r succeeded failed elapsed < <(wrk -t "$2" -c "$2" -d "$seconds" --timeout 10 \
        -s "$here/views/calls.lua" "http://127.0.0.1:$port" -- "$1" "$3" $runs |
        sed -n 's/^result//p')
    ((failed == 0)) || give_up "$failed calls through the route '$1' were refused"
}

measure_calls() {
    local route round before used format='%-24s%10s%12s%16s\n'
    rm -f ./*.figures
    compile room
    start_server ./room --store room.db
    for ((round = 0; round < rounds; ++round)); do
        for route in api hand; do
            before=$(cpu_seconds "${process[server]}")
            load $route 64 64
            used="$(cpu_seconds "${process[server]}") - $before"
            echo "$(compute "$succeeded / $elapsed") $(compute "($used) * 1e6 / $succeeded" 1)" \
                >>$route.figures
        done
    done
    end_node server KILL
    printf "$format" "64 clients and grains" calls/s "CPU us" "rate / by hand"
    for route in api hand; do
        printf "$format" "$([[ $route == api ]] && echo http.api || echo "by hand, with a key")" \
            "$(column_of $route 1)" "$(column_of $route 2)" \
            "$(compute "$(column_of $route 1) / $(column_of hand 1)" 2)"
    done
}

measure_million() {
    local total=0 time=0
    compile room
    start_server ./room --store room.db
    while ((total < 1000000)); do
        load api 100 1
        total=$((total + succeeded)) time=$(compute "$time + $elapsed" 1)
    done
    echo "one grain took $total calls from 100 clients in $time s, and refused none"
    end_node server KILL
}

((${#parts[@]} > 0)) || parts=(views world players calls)
for part in "${parts[@]}"; do
    "measure_$part"
done
