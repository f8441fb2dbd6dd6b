#!/usr/bin/env bash
# Compares HTTP and WebSocket servers with Go and Node, and prints medians. Each server runs on the
# first core and its load on the second. `./dev bench net` calls this script. IDLE_FOR=600 keeps the
# idle sockets open for that many seconds.
#   net.sh BUILD [--rounds N] [--json FILE]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/workloads.sh"
read_comparison --with-json "$@"
work="$(mktemp -d)" server=""
trap '[[ -z $server ]] || kill -9 $server; rm -rf "$work"' EXIT
cd "$work"
GO111MODULE=off GOPATH=/usr/share/gocode go build -o server "$here/net/server.go"

janus() { exec taskset -c 0 "${builds[now]}/bin/net_server" --log-level off; }
golang() { exec taskset -c 0 ./server; }
nodejs() { exec taskset -c 0 node "$here/net/server.js"; }
bare() { exec taskset -c 0 "${builds[now]}/bin/net_bare_server"; }

memory() { awk '/^VmRSS/ { print $2 * 1024 }' "/proc/$server/status"; }

# Runs the load generator. Sets cpu_before and memory_before once all members have joined, and
# deliveries, p99 and dropped at the end.
members() {
    {
        read -r && cpu_before=$(cpu_seconds $server) && memory_before=$(memory)
        read -r deliveries p99 dropped
    } < <(taskset -c 1 "${builds[now]}/bin/net_members" "$@" "$port")
    ((dropped == 0)) || echo "bench: $side has dropped $dropped members" >&2
}

hello() {
    load() { taskset -c 1 wrk -t 1 -c 64 -d "$1" "http://127.0.0.1:$port/"; }
    load 1 >/dev/null
    cpu_before=$(cpu_seconds $server)
    compute "$(load 2 | awk '/requests in/ { print $1 }') / ($(cpu_seconds $server) - $cpu_before)"
}

declare -A half_rate
room() { # MESSAGES-UNDER-WAY
    members --window "$1"
    half_rate[$side]=$((deliveries / 4))
    compute "$deliveries / ($(cpu_seconds $server) - $cpu_before)"
}

latency() { members --rate "${half_rate[$side]}" --seconds 5 "$@" && echo "$p99"; }

idle() {
    local empty
    empty=$(memory)
    members --members 10000 --seconds "${IDLE_FOR:-0}"
    compute "($memory_before - $empty) / 10000"
}

growth() { members --members 10 --window 16 "$@" && compute "$(memory) - $memory_before"; }

row() { # TITLE SIDES STEP...
    local round figures=()
    rm -f ./*.figures
    for ((round = 0; round < rounds; ++round)); do
        for side in $2; do
            read -r port < <($side)
            server=$!
            "${@:3}" >>"$side.figures"
            kill -9 $server
            server=""
        done
    done
    for side in janus golang nodejs bare; do
        figures+=("$([[ -s $side.figures ]] && median <$side.figures || echo null)")
    done
    printf '%-56s%10s%10s%10s%10s\n' "$1" "${figures[@]/null/}"
    printf '{"name": "%s", "janus": %s, "go": %s, "node": %s, "kernel": %s}\n' "$1" \
        "${figures[@]}" >>"$json"
}

: >"$json"
both="janus golang"
printf '%-56s%10s%10s%10s%10s\n' "" Janus Go Node kernel
row "HTTP: requests a processor second" "$both nodejs bare" hello
row "room of 1,000: deliveries likewise, 1 message under way" "$both" room 1
row "p99 in ms at half of that rate" "$both" latency
row "the same beside one who never reads" janus latency --deaf
row "deliveries a processor second, 16 messages under way" "$both" room 16
row "p99 in ms at half of that rate" "$both" latency
rounds=1 row "bytes that a busy room of 10 grows by" janus growth
rounds=1 row "the same beside one who never reads" janus growth --deaf
rounds=1 row "bytes for each of 10,000 idle WebSockets" "$both" idle
