#!/usr/bin/env bash
# Measures the CPU time of each durable operation, as a multiple of a plain write in the same round.
# The time includes the program's shutdown and the PostgreSQL server.
#   [OPERATIONS=N] [WORKLOADS="NAME..."] [ENGINE=NAME] costs.sh BUILD [--rounds N] [--json FILE]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../workloads.sh"
source "$here/../nodes.sh"
read_comparison --with-json "$1" --rounds 3 "${@:2}"
operations=${OPERATIONS:-100000}
((operations > 0 && operations % 200 == 0)) ||
    { echo "bench: OPERATIONS must be a multiple of the 200 callers" >&2 && exit 2; }
workloads=(write ${WORKLOADS:-keyed transfer indexed create create_reminded create_and_post})
declare -A targets=(
    [SQLite keyed]=2.5 [SQLite transfer]=3.8 [SQLite create_and_post]=7
    [PostgreSQL keyed]=2 [PostgreSQL transfer]=2.7 [PostgreSQL create_and_post]=4.5
)

work="$(mktemp -d -p /var/tmp)"
postgresql() { bash "$here/../../harness/postgresql.sh" "$1" "$work" "${@:2}"; }
trap 'postgresql kill >/dev/null || true; rm -rf "$work"' EXIT
cd "$work"
"${builds[now]}/bin/janusc" build "$here/costs.jan" -o costs
"${CXX:-g++}" "$here/../actors/measure.cpp" -o measure
declare -A store=([SQLite]=store.db [PostgreSQL]="postgresql:///postgres?user=janus&host=$work")
engines=(SQLite)
! postgresql start || engines+=(PostgreSQL)
[[ -z ${ENGINE:-} ]] || engines=("$ENGINE")

has_no_sessions() { ! pgrep -P "$1" -f 'janus|defunct' >/dev/null; } # POSTMASTER

# Prints the CPU seconds that the server has used so far, and the bytes that it has logged.
server_usage() { # ENGINE
    local pid
    [[ $1 == PostgreSQL ]] || { echo 0 0 && return; }
    pid=$(head -1 data/postmaster.pid)
    await has_no_sessions "$pid"
    echo "$(cpu_seconds "$pid" $(pgrep -P "$pid"))" \
        "$(postgresql sql "SELECT pg_current_wal_lsn() - '0/0'")"
}

# Appends one line to the workload's figures. The workload `write` also sets `write_time`.
measure() { # ENGINE WORKLOAD
    local before after seconds kilobytes server time
    rm -f store.db*
    [[ $1 == SQLite ]] || postgresql sql "SET client_min_messages = error;
        DROP SCHEMA public CASCADE; CREATE SCHEMA public"
    before=($(server_usage "$1"))
    ./measure usage ./costs --store "${store[$1]}" -- "$2" "$operations"
    after=($(server_usage "$1"))
    read -r seconds kilobytes <usage
    server=$(compute "(${after[0]} - ${before[0]}) * 1e6 / $operations" 1)
    time=$(compute "$seconds * 1e6 / $operations + $server" 1)
    [[ $2 != write ]] || write_time=$time
    echo "$time $server $(((after[1] - before[1]) / operations)) $((kilobytes / 1024))" \
        "$(compute "$time / $write_time" 2)" >>"$1 $2.figures"
}

for ((round = 0; round < rounds; ++round)); do
    for engine in "${engines[@]}"; do
        for workload in "${workloads[@]}"; do measure "$engine" "$workload"; done
    done
done

format='%-30s%10s%14s%12s%10s%10s%8s\n'
record='{"name": "%s", "CPU microseconds": %s, "in the server": %s, "log bytes": %s,'
record+=' "peak MiB": %s, "writes": %s}\n'
for engine in "${engines[@]}"; do
    printf "$format" "$engine: one operation" "CPU us" "in the server" "log bytes" "peak MiB" \
        writes target
    for workload in "${workloads[@]}"; do
        figures=()
        for column in 1 2 3 4 5; do
            figures+=("$(cut -d ' ' -f $column "$engine $workload.figures" | median)")
        done
        printf "$format" "$workload" "${figures[@]}" "${targets[$engine $workload]:-}"
        printf "$record" "$engine, cost: $workload" "${figures[@]}" >>"$json"
    done
done
