#!/usr/bin/env bash
# Measures the memory of an active, idle grain on one node and in a cluster, summed over all nodes.
# With --million, it instead activates a million grains on five nodes with PostgreSQL, kills one
# node, and measures the time until all of that node's grains have replied again. It then
# drains another node.
#   memory.sh BUILD [--against OLDER] [--million] [--json FILE]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../workloads.sh"
source "$here/../nodes.sh"
is_million=false options=()
for option in "$@"; do
    if [[ $option == --million ]]; then is_million=true; else options+=("$option"); fi
done
read_comparison --with-json "${options[@]}"

work="$(mktemp -d -p /var/tmp)" server="$(mktemp -d -p /var/tmp)"
postgresql() { bash "$here/../../harness/postgresql.sh" "$1" "$server" "${@:2}"; }
trap 'kill_nodes; postgresql kill >/dev/null || true; rm -rf "$work" "$server"' EXIT
cd "$work"

# Opening a named pipe for both reading and writing does not wait for the other end.
run_with_pipes() { exec "${@:2}" <>"$1.in" 1<>"$1.out"; } # NODE COMMAND...

start() { # start_node|join_node NODE COMMAND...
    rm -f "$2.in" "$2.out"
    mkfifo "$2.in" "$2.out"
    "$1" "$2" run_with_pipes "${@:2}"
}

start_cluster() { # SIDE STORE NODE...
    local node
    for node in "${@:3}"; do
        start join_node "$node" "./$1" --store "$2" --cluster bench --listen 127.0.0.1:0 --workers 1
    done
}

reply_of() { # NODE
    local line
    until read -r -t 1 line <>"$1.out"; do
        kill -0 "${process[$1]}" 2>/dev/null || give_up "node $1 has ended"
    done
    echo "$line"
}

# The nodes share the new keys, as they would behind a load balancer. The pause lets the last grains
# become idle.
activate() { # FIRST COUNT NODE...
    local node first=$1 share=$(($2 / ($# - 2)))
    for node in "${@:3}"; do
        echo "activate $first $share" >"$node.in"
        first=$((first + share))
    done
    for node in "${@:3}"; do reply_of "$node" >/dev/null; done
    sleep 1.5
}

# Prints the resident memory of all nodes in bytes, without the pages of files.
memory() {
    local node
    for node in "${!process[@]}"; do cat "/proc/${process[$node]}/status"; done |
        awk '/^RssAnon/ { sum += $2 } END { printf "%.0f\n", sum * 1024 }'
}

declare -A figures=()
titles=()
record() { # SIDE TITLE AWK_EXPRESSION
    [[ $1 != now ]] || titles+=("$2")
    figures[$1/$2]=$(awk "BEGIN { print $3 }")
}

# The first grains fill the bounded buffers, so the figure is the cost of one more grain. It is
# taken before any subscription has expired. The number of grains grows fourfold, so that the hash
# tables are equally full at both times.
weigh() { # SIDE TITLE NODE...
    local before
    activate 0 90000 "${@:3}"
    before=$(memory)
    activate 90000 270000 "${@:3}"
    record "$1" "bytes for each idle grain, $2" "int(($(memory) - $before) / 270000)"
    kill_nodes
    rm -f store.db*
}

weigh_all() { # SIDE
    start start_node a env -u JANUS_NODE "./$1" --store store.db --workers 1
    weigh "$1" "no cluster" a
    start_cluster "$1" store.db a
    weigh "$1" "a cluster of one node" a
    start_cluster "$1" store.db a b c
    weigh "$1" "three nodes" a b c
}

# The node e only hosts grains, so that the other nodes know all of its keys.
million() { # SIDE
    local node begun grains first_ms last_ms failures stranded
    rm -rf "$server/data"
    postgresql start
    start_cluster "$1" "postgresql:///postgres?user=janus&host=$server" a b c d e
    begun=$SECONDS
    activate 0 1000000 a b c d
    record "$1" "seconds to activate a million new grains" $((SECONDS - begun))
    record "$1" "megabytes on all five nodes" "int($(memory) / 1e6)"
    record "$1" "megabytes in the database" \
        "int($(postgresql sql "SELECT pg_database_size('postgres')") / 1e6)"
    end_node e KILL
    for node in a b c d; do echo reactivate >"$node.in"; done
    for node in a b c d; do reply_of "$node"; done >replies
    read -r grains first_ms last_ms failures < <(awk '
        { grains += $1; failures += $4 }
        NR == 1 || $2 < first { first = $2 }
        $3 > last { last = $3 }
        END { print grains, first, last, failures }' replies)
    record "$1" "grains of the killed node" "$grains"
    record "$1" "seconds until the first of them replies" "$first_ms / 1000"
    record "$1" "seconds until all of them have replied" "$last_ms / 1000"
    record "$1" "failed calls in that time" "$failures"
    record "$1" "megabytes on the four other nodes" "int($(memory) / 1e6)"
    # The lowest 22 bits of an owner are the id of its process.
    stranded="SELECT count(*) FROM janus_grains WHERE owner % (1 << 22) = ${process[d]}"
    begun=$SECONDS
    end_node d TERM
    record "$1" "seconds to drain and stop one of these" $((SECONDS - begun))
    record "$1" "grains that it has not migrated" "$(postgresql sql "$stranded")"
    kill_nodes
    postgresql kill
}

for side in "${!builds[@]}"; do
    "${builds[$side]}/bin/janusc" build "$here/memory.jan" -o "$side"
    if $is_million; then million "$side"; else weigh_all "$side"; fi
done

printf '%-52s%12s%12s\n' memory now before
for title in "${titles[@]}"; do
    printf '%-52s%12s%12s\n' "$title" "${figures[now/$title]}" "${figures[before/$title]:-}"
    printf '{"name": "%s", "now": %s, "before": %s}\n' "$title" "${figures[now/$title]}" \
        "${figures[before/$title]:-null}" >>"$json"
done
