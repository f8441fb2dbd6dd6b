#!/usr/bin/env bash
# Compares the CPU time of a query by primary key behind HTTP with that of Node and `pg`. Each side
# has ten connections to the same PostgreSQL, whose own time is not counted.
#   sql.sh BUILD [--rounds N] [--json FILE]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../workloads.sh"
source "$here/../nodes.sh"
source "$here/../npm_peers.sh"
read_comparison --with-json "$1" --rounds 3 "${@:2}"
seconds=${SECONDS_PER_RUN:-4} work="$(mktemp -d -p /var/tmp)"
postgresql() { bash "$here/../../harness/postgresql.sh" "$1" "$work" "${@:2}"; }
trap 'kill_nodes; postgresql kill >/dev/null || true; rm -rf "$work"' EXIT
cd "$work"

"${builds[now]}/bin/janusc" build "$here/sql.jan" -o service
postgresql start
postgresql sql "CREATE TABLE users (id int PRIMARY KEY, name text, email text, balance int);
    INSERT INTO users SELECT i, 'user ' || i, 'user' || i || '@example.com', i % 1000
    FROM generate_series(1, 100000) i; ANALYZE users"
export DATABASE="postgresql:///postgres?user=janus&host=$work"

sides=(janus)
start_node janus env -u JANUS_NODE ./service >janus.port
if install_npm_peers "${builds[now]}/service-packages" pg@8.23.1; then
    echo "Node $(node --version)"
    sides+=(node)
    start_node node env NODE_ENV=production node --max-semi-space-size=64 "$here/sql.js" >node.port
fi

load() { # SIDE CLIENTS
    wrk -t 1 -c "$2" -d "$seconds" -s "$here/sql.lua" "http://127.0.0.1:$(<"$1.port")" |
        sed -n 's/^result//p'
}

for side in "${sides[@]}"; do
    await test -s "$side.port"
    [[ $(curl --silent "http://127.0.0.1:$(<"$side.port")/users/7") == \
        '{"id":7,"name":"user 7","email":"user7@example.com","balance":7}' ]] ||
        give_up "$side has sent a wrong response"
    seconds=$((seconds * 3)) load "$side" 64 >/dev/null # fills the pool, and warms Node up
done

column_of() { cut -d ' ' -f "$2" "$1.figures" | median; } # SIDE COLUMN

format='%-28s%9s%12s%16s%14s\n'
printf "$format" "a query by primary key" clients requests/s "CPU us/request" "janus / this"
for clients in 8 64; do
    rm -f ./*.figures
    for ((round = 0; round < rounds; ++round)); do
        for side in "${sides[@]}"; do
            before=$(cpu_seconds "${process[$side]}")
            read -r succeeded failed elapsed < <(load "$side" $clients)
            ((failed == 0)) || give_up "$failed requests to $side have failed"
            used="$(cpu_seconds "${process[$side]}") - $before"
            echo "$(compute "$succeeded / $elapsed") $(compute "($used) * 1e6 / $succeeded" 1)" \
                >>"$side.figures"
        done
    done
    for side in "${sides[@]}"; do
        rate=$(column_of "$side" 1) cpu=$(column_of "$side" 2)
        printf "$format" "$side" $clients "$rate" "$cpu" \
            "$(compute "$(column_of janus 2) / $cpu" 2)"
        printf '{"name": "sql: %s", "requests per second": %s, "CPU microseconds": %s}\n' \
            "$side with $clients clients" "$rate" "$cpu" >>"$json"
    done
done
