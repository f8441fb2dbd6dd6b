#!/usr/bin/env bash
# Measures a cluster of processes on one machine. Prints the median and the worst round in
# microseconds, next to a baseline where there is one. `./dev bench cluster` calls this script.
# FAILOVERS=100 sets the number of rounds for the failover rows.
#   cluster.sh BUILD [--rounds N] [--json FILE]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/workloads.sh"
source "$here/bare_postgresql.sh"
source "$here/nodes.sh"
read_comparison --with-json "$@"
bin="${builds[now]}/bin" work="$(mktemp -d -p /var/tmp)"
postgresql() { bash "$here/../harness/postgresql.sh" "$1" "$work" "${@:2}"; }
trap 'kill_nodes; postgresql kill >/dev/null || true; rm -rf "$work"' EXIT
cd "$work"
failovers=${FAILOVERS:-$rounds}
export JANUS_STORE=store.db
node=("$bin/cluster_node" --cluster bench --listen 127.0.0.1:0)

janus() { # WORKLOAD [OPTION...]
    join_node far "${node[@]}" "${@:2}" --serve
    "${node[@]}" "${@:2}" "$1" 2>near.log || give_up "$1"
    end_node far TERM
}

erlang() { # WORKLOAD [OPTION...]
    command -v erlc >/dev/null || return 0
    [[ -f echo.beam ]] || erlc "$here/cluster/echo.erl"
    HOME=$work ERL_FLAGS="${*:2}" erl -noshell -name "near$$@127.0.0.1" -s echo main "$1"
}

local_ping() { "$bin/workloads/ping_pong" --workers 1 --log-level off "$@" 1 3000000 |
    awk '/^RES/ { print $2 / $3 / 1000 }'; }
alone() { "$bin/cluster_node" "$@"; }

failover() { # SIGNAL
    join_node far "${node[@]}" --serve
    join_node third "${node[@]}" --serve
    start_node near "${node[@]}" failover >gaps
    await has_said near "under load"
    kill "-$1" "${process[far]}"
    end_node near 0 && end_node far KILL && end_node third TERM
    sort -n gaps | tail -1
} 2> >(grep -v Killed >&2)

cold_start() {
    local begun=${EPOCHREALTIME/[.,]/}
    start_node far "${node[@]}" --serve
    start_node third "${node[@]}" --serve
    "${node[@]}" first 2>near.log | { read -r && echo $((${EPOCHREALTIME/[.,]/} - begun)); }
    kill_nodes
}

postgresql_reads() { pipelined "$JANUS_STORE" "SELECT * FROM rows" 100 200 20000; }

row() { # TITLE OURS [THEIRS]
    local round figures
    rm -f ours theirs
    for ((round = 0; round < rounds; ++round)); do
        $2 >>ours
        ${3:-true} >>theirs
    done
    figures=("$(median <ours)" "$(sort -g ours | tail -1 | median)"
        "$([[ -s theirs ]] && median <theirs || echo null)")
    printf '%-52s%12s%12s%12s\n' "$1" "${figures[@]/null/}"
    printf '{"name": "%s", "median": %s, "worst": %s, "peer": %s}\n' "$1" "${figures[@]}" >>"$json"
}

: >"$json"
bash "$here/cluster/groups.sh" "${builds[now]}" --rounds "$rounds" --json "$json"
"$bin/janusc" cert bench tls >/dev/null
printf '%-52s%12s%12s%12s\n' microseconds median worst beside
row "ask, beside Erlang" "janus ask" "erlang ask"
row "send 64 bytes, beside Erlang" "janus send" "erlang send"
row "the same, each with one worker" "janus send --workers 1" "erlang send +S 1"
bash "$here/cluster/remote_actors.sh" "${builds[now]}" --rounds "$rounds" --json "$json"
row "ask with TLS" "janus ask --tls tls"
row "send with TLS" "janus send --tls tls"
row "local message, beside no --cluster" "local_ping --cluster bench" local_ping
row "move 4 KiB, beside a round trip and a commit" "janus move" "janus write"
rounds=$failovers row "SQLite: writes again after kill -9" "failover KILL"
bash "$here/cluster/sessions.sh" "${builds[now]}" --rounds "$rounds" --json "$json"
alone fill 1000000
row "wake a stored grain, beside no --cluster" "janus wake" "alone wake"
row "the same once the row names its node" "janus wake-again" "alone wake-again"
row "first answer of 3 new nodes, a million grains" cold_start
bash "$here/cluster/rebalancing.sh" "${builds[now]}" --json "$json"
postgresql start || exit 0
JANUS_STORE="postgresql:///postgres?user=janus&host=$work"
row "PostgreSQL: move, beside a round trip and a commit" "janus move" "janus write"
rounds=$failovers row "PostgreSQL: writes again after kill -9" "failover KILL"
rounds=$failovers row "PostgreSQL: writes again after a silent node" "failover STOP"
alone fill 100000
make_rows "$JANUS_STORE" 100000
row "PostgreSQL: wake a stored grain, beside its read" "janus wake" postgresql_reads
row "PostgreSQL: likewise once the row names its node" "janus wake-again" postgresql_reads
