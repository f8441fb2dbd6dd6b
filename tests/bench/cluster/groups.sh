#!/usr/bin/env bash
# Measures a group of 3,000 WebSocket members on three nodes, next to one actor that serves them all
# on one node, and next to Socket.IO with its cluster adapter. All servers run on the first core and
# their load on the second. Each server is warmed up first, because Node.js compiles its code while
# it runs. With several messages in flight, Janus combines a member's messages into one write. With
# one, every server needs a system call for each delivery, which then takes most of the time.
# cluster.sh calls this script, which can also be run alone.
#   groups.sh BUILD [--rounds N] [--json FILE]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../workloads.sh"
source "$here/../nodes.sh"
read_comparison --with-json "$1" --rounds 3 "${@:2}"
bin="${builds[now]}/bin" packages="${builds[now]}/bench-packages" work="$(mktemp -d -p /var/tmp)"
trap 'kill_nodes; rm -rf "$work"' EXIT
cd "$work"
export JANUS_STORE=store.db NODE_PATH=$packages/node_modules

[[ -d $NODE_PATH/socket.io ]] ||
    npm install --silent --prefix "$packages" socket.io@4.8.4 @socket.io/cluster-adapter@0.3.0 ||
    echo "bench: npm could not install Socket.IO, so the table omits it" >&2

has_lines() { (($(grep -c -- "$2" "$1") >= $3)); } # FILE TEXT COUNT

start_cluster() { # ARGUMENT...
    local node
    rm -f store.db*
    for node in a b c; do
        join_node $node taskset -c 0 "$bin/group_server" --cluster bench --listen 127.0.0.1:0 "$@" \
            >$node.out
    done
}

# Each of these three starts a server, and sets `ports` and `pids`.
group() {
    start_cluster
    for node in a b c; do await has_lines $node.out . 1; done
    ports=$(cat a.out b.out c.out) pids=${process[*]}
}
room() {
    start_node room env -u JANUS_NODE taskset -c 0 "$bin/net_server" --log-level off >room.out
    await has_lines room.out . 1
    ports=$(<room.out) pids=${process[room]}
}
socket_io() {
    start_node primary taskset -c 0 node "$here/socket_io.js" >primary.out
    await has_lines primary.out . 2
    ports="--socket-io $(head -1 primary.out)" pids=$(tail -1 primary.out)
}

deliveries() { # SERVER MESSAGES-IN-FLIGHT
    local before count dropped
    $1
    {
        read -r && before=$(cpu_seconds $pids)
        read -r count _ dropped
    } < <(taskset -c 1 "$bin/net_members" --members 3000 --warm-up 2 --window "$2" $ports)
    ((dropped == 0)) || echo "bench: $1 has dropped $dropped members" >&2
    compute "$count / ($(cpu_seconds $pids) - $before)"
    kill_nodes
}

# Prints the time until the last of ten groups is right on both remaining nodes.
presence() {
    start_cluster presence
    for node in a b; do await has_lines $node.out complete 10; done
    end_node c KILL
    for node in a b; do await has_lines $node.out right 10; done
    awk '/^right/ { print $3 }' a.out b.out | sort -n | tail -1
    kill_nodes
}

printf '%-44s%10s%10s%10s%9s%13s\n' "deliveries per CPU second, 3,000 members" group room \
    Socket.IO "/ room" "/ Socket.IO"
for window in 16 1; do
    rm -f ./*.figures
    for ((round = 0; round < rounds; ++round)); do
        for server in group room socket_io; do
            [[ $server != socket_io || -d $NODE_PATH/socket.io ]] || continue
            deliveries $server $window >>$server.figures
        done
    done
    ours=$(median <group.figures) alone=$(median <room.figures) theirs=null ratio=""
    if [[ -s socket_io.figures ]]; then
        theirs=$(median <socket_io.figures) && ratio=$(compute "$ours / $theirs" 1)
    fi
    printf '%-44s%10s%10s%10s%9s%13s\n' "messages in flight: $window" "$ours" "$alone" \
        "${theirs/null/}" "$(compute "$ours / $alone" 2)" "$ratio"
    printf '{"name": "group, %s in flight", "group": %s, "room": %s, "socket.io": %s}\n' $window \
        "$ours" "$alone" "$theirs" >>"$json"
done

for ((round = 0; round < rounds; ++round)); do presence >>presence.times; done
figures=("$(median <presence.times)" "$(sort -n presence.times | tail -1)")
printf 'presence is right %s ms after a node is declared down (worst: %s ms)\n' "${figures[@]}"
printf '{"name": "presence after Down, in ms", "median": %s, "worst": %s}\n' "${figures[@]}" \
    >>"$json"
