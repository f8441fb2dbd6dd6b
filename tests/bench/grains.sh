#!/usr/bin/env bash
# Measures durable grains in this build and an older one, against direct use of the database. Prints
# the median microseconds per operation. `./dev bench grains` calls this script.
#   grains.sh BUILD [--against OLDER] [--rounds N] [--json FILE]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/workloads.sh"
source "$here/bare_postgresql.sh"
read_comparison --with-json "$@"

disk="$(mktemp -d -p /var/tmp)" server="$(mktemp -d -p /var/tmp)" ram="$(mktemp -d -p /dev/shm)"
postgresql() { bash "$here/../harness/postgresql.sh" "$1" "$server" "${@:2}"; }
trap 'postgresql kill >/dev/null || true; rm -rf "$disk" "$ram" "$server"' EXIT
cd "$disk"

# Each step is called with SIDE STORE NUMBER and prints its microseconds, or nothing.
add() { [[ "$1" == engine ]] || "$1/grains" --store "$2" add "$3"; }

# The next batch fills while a transaction runs, so an average batch holds half of the callers.
write() {
    [[ "$1" != engine ]] || { now/bare_sqlite "$2" $((($3 + 1) / 2)) && return; }
    "$1/grains" --store "$2" write "$3"
}

# Like `write`, but the baseline runs on the store's own table after the program has filled it.
write_in_store() {
    "${1/engine/now}/grains" --store "$2" write "$3" >figure
    [[ "$1" == engine ]] && now/bare_sqlite "$2" $(($3 / 2)) own || cat figure
}

activate() {
    "${1/engine/now}/grains" --store "$2" activate "$3" >figure
    [[ "$1" == engine ]] && now/bare_sqlite "$2" 100 read || cat figure
}

awake() { [[ "$1" == engine ]] || "$1/grains" --store "$2" awake "$3"; }
asleep() { [[ "$1" == engine ]] || "$1/grains" --store "$2" asleep "$3"; }

# Measures the whole lifetime of a process that sends one request.
first_answer() {
    [[ "$1" == now ]] || return 0
    now/grains --store "$2" first 1
    now/bare_sqlite "$2" "$3" grow
    local begun=${EPOCHREALTIME/[.,]/}
    now/grains --store "$2" first 1
    echo $((${EPOCHREALTIME/[.,]/} - begun))
}

write_postgresql() {
    [[ "$1" != now ]] || now/grains --store "$url" write "$3"
    [[ "$1" != engine ]] ||
        pipelined "$url" "UPDATE rows SET etag = etag + 1" $((($3 + 1) / 2)) 1 1000
}

serve() {
    [[ "$1" != engine ]] && command -v wrk >/dev/null || return 0
    local port
    read -r port < <(exec "$1/grains" --store "$2" --log-level off serve "$3")
    wrk -t 1 -c 16 -d 1 "http://127.0.0.1:$port/" | awk '/^Requests/ { print 1e6 / $2 }'
    kill $! && wait $!
}

wake() {
    "${1/engine/now}/grains" --store "$2" fill "$3"
    [[ "$1" != engine ]] || { now/bare_sqlite "$2" && return; }
    "$1/grains" --store "$2" wake 0
}

row() { # TITLE STEP FOLDER NUMBER
    local round side figures=()
    rm -f ./*.times
    for ((round = 0; round < rounds; ++round)); do
        for side in "${!builds[@]}" engine; do
            rm -rf "$3"/store.db*
            "$2" "$side" "$3/store.db" "$4" >>"$side.times"
        done
    done
    for side in now before engine; do
        figures+=("$([ -s "$side.times" ] && printf %.1f "$(median <"$side.times")" || echo null)")
    done
    printf '%-40s%12s%12s%12s\n' "$1" "${figures[@]/null/}"
    printf '{"name": "%s", "now": %s, "before": %s, "engine": %s}\n' "$1" "${figures[@]}" >>"$json"
}

for side in "${!builds[@]}"; do
    mkdir "$side"
    "${builds[$side]}/bin/janusc" build "$here/grains/grains.jan" -o "$side/grains"
done
"${CXX:-g++}" -std=c++20 -O2 "$here/grains/bare_sqlite.cpp" -lsqlite3 -o now/bare_sqlite

: >"$json"
printf '%-40s%12s%12s%12s\n' microseconds now before engine
for place in disk ram; do
    row "$place: add to 200 entries" add "${!place}" 200
    row "$place: add to 200,000 entries" add "${!place}" 200000
    row "$place: add to 20,000 over HTTP" serve "${!place}" 20000
    row "$place: a lone write" write "${!place}" 1
    row "$place: 200 callers, 1,000 grains" write "${!place}" 200
done
row "ram: the same, on the store's table" write_in_store "$ram" 200
row "ram: wake a small grain" activate "$ram" 10000
rounds=1 row "bytes for each grain awake" awake "$ram" 200000
rounds=1 row "bytes for each grain asleep" asleep "$ram" 200000
rounds=1 row "disk: first answer, 10 million stored" first_answer "$disk" 10000000
row "disk: wake a grain of 100 MB" wake "$disk" 100000
postgresql start || exit 0
url="postgresql:///postgres?user=janus&host=$server"
make_rows "$url" 1000
row "PostgreSQL: a lone write" write_postgresql "$disk" 1
row "PostgreSQL: 200 callers, 1,000 grains" write_postgresql "$disk" 200
