#!/usr/bin/env bash
# Measures rebalancing on three processes with one worker each. Each figure stands beside the same
# figure from the same processes while rebalancing was paused.
#   rebalancing.sh BUILD [--json FILE] [balance] [throughput] [sampling] [levelling]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../nodes.sh"
bin="$(cd "$1/bin" && pwd)" work="$(mktemp -d -p /var/tmp)"
parts=("${@:2}") json=/dev/null
[[ ${2:-} != --json ]] || json="$(realpath "$3")" parts=("${@:4}")
((${#parts[@]} > 0)) || parts=(balance throughput sampling levelling)
trap 'kill_nodes; rm -rf "$work"' EXIT
cd "$work"
node=("$bin/rebalancing_node" --cluster bench --listen 127.0.0.1:0 --workers 1)

rebalancing() { "$bin/janusc" cluster "$1-rebalancing" >/dev/null; } # pause|resume

# Appends the lines that the program prints in the next seconds to a file.
record() { # SECONDS FILE
    local before
    before=$(wc -l <figures)
    sleep "$1"
    await has_more_lines "$before"
    tail -n "+$((before + 1))" figures >>"$2"
}
has_more_lines() { (($(wc -l <figures) > $1)); }

# Prints the median of a column.
median_of() { # FILE COLUMN
    cut -d' ' -f"$2" "$1" | sort -g | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }'
}

minimum_of() { cut -d' ' -f"$2" "$1" | sort -g | sed -n 1p; } # FILE COLUMN

compare() { # TITLE COLUMN [median|minimum]
    local on off
    on=$("${3:-median}_of" on "$2") off=$("${3:-median}_of" off "$2")
    printf '%-52s%12.2f%12.2f%12.3f\n' "$1" "$on" "$off" "$(awk "BEGIN { print $on / $off }")"
    printf '{"name": "%s", "median": %s, "peer": %s}\n' "$1" "$on" "$off" >>"$json"
}

start_rooms() { # WORKLOAD
    join_node a "${node[@]}" "$1" >figures
    rebalancing pause
    await has_said a "placed on 1"
    join_node b "${node[@]}" --serve
    await has_said a "placed on 2"
    join_node c "${node[@]}" --serve
    await has_more_lines 1 # the first lines include the activations
    record 5 off
    rebalancing resume
}

balance() {
    start_rooms paced
    sleep 57
    record 3 on
    record 12 late
    compare "after 60 s: busiest node against the mean" 2
    compare "after 60 s: remote messages in percent" 3
    local settled total
    settled=$(tail -1 on | cut -d' ' -f4) total=$(tail -1 late | cut -d' ' -f4)
    printf '%-52s%12d\n' "migrations of 288 grains in 60 s" "$settled" \
        "migrations in the next 12 s" $((total - settled))
}

# A room that happens to lie on one node runs many times as fast as the others, and can then make
# up most of the total. The median room does not depend on such luck.
throughput() {
    start_rooms unpaced
    sleep 55
    record 5 on
    compare "after 60 s: messages per second in chatty rooms" 1
    compare "after 60 s: rounds per second in the median room" 5
}

# A node samples only if it is not alone, and notices a pause within two seconds. The fastest
# line counts, because other processes disturb the measurement by far more than sampling does.
sampling() {
    join_node b "${node[@]}" --serve
    join_node a "${node[@]}" local >figures
    for _ in 1 2 3; do
        sleep 2.2 && record 1 on && rebalancing pause
        sleep 2.2 && record 1 off && rebalancing resume
    done
    compare "sampling: nanoseconds for a local ask of an actor" 1 minimum
    compare "sampling: nanoseconds for a local ask of a grain" 2 minimum
}

levelling() {
    join_node a "${node[@]}" idle >figures
    record 0 off
    join_node b "${node[@]}" --serve
    join_node c "${node[@]}" --serve
    sleep 12
    record 0 on
    compare "12 s after scaling up: grains on the fullest node" 1
    printf '%-52s%12d\n' "grains on the emptiest node" "$(median_of on 2)"
}

printf '%-52s%12s%12s%12s\n' rebalancing on paused ratio
for part in "${parts[@]}"; do
    [[ $part =~ ^(balance|throughput|sampling|levelling)$ ]] || give_up "there is no part '$part'"
    rm -f on off late
    export JANUS_STORE="$part.db"
    "$part"
    kill_nodes
done
