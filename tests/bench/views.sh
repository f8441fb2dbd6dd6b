#!/usr/bin/env bash
# Compares live views with Colyseus (views), and generated calls with a hand-written route (calls).
# It also sends one grain a million calls (million). Janus commits every change to SQLite.
#   views.sh BUILD [--rounds N] [PART...]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/workloads.sh"
source "$here/nodes.sh"
source "$here/npm_peers.sh"
read_parts --rounds "views calls million" "$@"
seconds=${SECONDS_PER_RUN:-5} work="$(mktemp -d -p /var/tmp)" runs=0
trap 'kill_nodes; rm -rf "$work"' EXIT
cd "$work"

"$build/bin/janusc" build "$here/views/room.jan" -o room

start_side() { # janus|colyseus
    rm -f room.db* "$1.port"
    if [[ $1 == janus ]]; then
        start_node janus env -u JANUS_NODE ./room --store room.db >janus.port
    else
        start_node colyseus env NODE_ENV=production node colyseus.mjs >colyseus.port
    fi
    await grep -qsE '^[0-9]+$' "$1.port"
    port=$(grep -E '^[0-9]+$' "$1.port")
}

column_of() { cut -d ' ' -f "$2" "$1.figures" | median; } # SIDE COLUMN

measure_views() {
    local sides=(janus) view side round format='%-24s%10s%12s%10s%11s%14s%13s\n'
    ! install_npm_peers "$build/views-packages" @colyseus/{core@0.18.17,ws-transport@0.18.4} \
        @colyseus/schema@5.0.34 express@5.1.0 @colyseus/sdk@0.18.4 || sides+=(colyseus)
    provide_new_node 2>/dev/null || give_up "the viewers need Node 22 or later, or micromamba"
    # A module finds its packages only in the folders above it.
    cp "$here"/views/*.mjs . && ln -s "$NODE_PATH" node_modules
    printf "$format" "200 viewers" view "CPU us" bytes updates/s "CPU of janus" "its bytes"
    for view in All Near; do
        rm -f ./*.figures
        for ((round = 0; round < rounds; ++round)); do
            for side in "${sides[@]}"; do
                start_side "$side"
                node viewers.mjs "$side" $view "$port" "${process[$side]}" "$seconds" \
                    >>"$side.figures"
                end_node "$side" KILL
            done
        done
        for side in "${sides[@]}"; do
            printf "$format" "$side" "$([[ $view == All ]] && echo shared || echo own)" \
                "$(compute "$(column_of "$side" 1)" 1)" "$(compute "$(column_of "$side" 2)")" \
                "$(compute "$(column_of "$side" 3)")" \
                "$(compute "$(column_of janus 1) / $(column_of "$side" 1)" 2)" \
                "$(compute "$(column_of janus 2) / $(column_of "$side" 2)" 2)"
        done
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
    start_side janus
    for ((round = 0; round < rounds; ++round)); do
        for route in api hand; do
            before=$(cpu_seconds "${process[janus]}")
            load $route 64 64
            used="$(cpu_seconds "${process[janus]}") - $before"
            echo "$(compute "$succeeded / $elapsed") $(compute "($used) * 1e6 / $succeeded" 1)" \
                >>$route.figures
        done
    done
    end_node janus KILL
    printf "$format" "64 clients and grains" calls/s "CPU us" "rate / by hand"
    for route in api hand; do
        printf "$format" "$([[ $route == api ]] && echo http.api || echo "by hand, with a key")" \
            "$(column_of $route 1)" "$(column_of $route 2)" \
            "$(compute "$(column_of $route 1) / $(column_of hand 1)" 2)"
    done
}

measure_million() {
    local total=0 time=0
    start_side janus
    while ((total < 1000000)); do
        load api 100 1
        total=$((total + succeeded)) time=$(compute "$time + $elapsed" 1)
    done
    echo "one grain took $total calls from 100 clients in $time s, and refused none"
    end_node janus KILL
}

((${#parts[@]} > 0)) || parts=(views calls million)
for part in "${parts[@]}"; do
    "measure_$part"
done
