#!/usr/bin/env bash
# Measures the resident memory of a node as a multiple of the state of its grains: for many grains
# of 50 kB, and at its peak while one state of 100 MB is written, loaded or migrated. The state is
# either one string, or a list of strings of 1 kB. The build need not be optimised.
#   state.sh BUILD [--against OLDER] [--json FILE]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../workloads.sh"
source "$here/../nodes.sh"
read_comparison --with-json "$@"

work="$(mktemp -d -p /var/tmp)" server="$(mktemp -d -p /var/tmp)"
postgresql() { bash "$here/../../harness/postgresql.sh" "$1" "$server" "${@:2}"; }
trap 'kill_nodes; postgresql kill >/dev/null || true; rm -rf "$work" "$server"' EXIT
cd "$work"

# The script keeps the pipes open, so that they hold a command until its node has started.
mkfifo {a,b}.{in,out}
exec 5<>a.in 6<>a.out 7<>b.in 8<>b.out
run_with_pipes() { exec "${@:2}" <"$1.in" >"$1.out"; } # NODE COMMAND...

start() { # NODE PROGRAM [OPTION...]
    start_node "$1" run_with_pipes "$1" env -u JANUS_NODE \
        "./$2" --store "$store" --workers 1 "${@:3}"
    ask "$1" 0 0 read
}

ask() { # NODE FIRST_ID COUNT COMMAND...
    echo "${@:2}" >"$1.in"
    until read -r -t 1 <"$1.out"; do
        kill -0 "${process[$1]}" 2>/dev/null || give_up "node $1 has ended"
    done
}

kilobytes() { awk "/^$2:/ { print \$2 }" "/proc/${process[$1]}/status"; } # NODE FIELD

declare -A figures=() before=()
titles=()
mark() { before[$1]=$(kilobytes "$1" "$2"); } # NODE FIELD
record() { # NODE FIELD STATE_BYTES TITLE
    [[ $side != now ]] || titles+=("$4")
    local grown=$(($(kilobytes "$1" "$2") - ${before[$1]}))
    figures[$side/$4]=$(awk "BEGIN { printf \"%.2f\", $grown * 1024 / $3 }")
}

# The first grains fill the buffers and caches of the node, and are not counted. The others must be
# few, so that none has been idle for long when the last one replies.
weigh_many() { # SHAPE [KEY]
    local title="50 kB, $1${2:+, calls with keys}" size=50000
    store=$1$#.$side.db
    start a "$side" && ask a 0 500 fill "$1" $size && kill_nodes
    start a "$side" && ask a 0 200 add && ask a 0 1 add "${@:2}"
    mark a RssAnon
    ask a 200 300 add "${@:2}"
    record a RssAnon $((300 * size)) "$title: active"
    sleep "$idle_seconds"
    record a RssAnon $((300 * size)) "$title: idle"
    kill_nodes
    rm "$store"*
}

# Each step has a new process, whose peak includes all that it has done.
weigh_huge() { # STORE_NAME SHAPE ID
    local title="100 MB, $2, $1" size=100000000 node
    peak() { record "$1" VmHWM $size "$title: $2"; }
    begin() { kill_nodes && start a "$1" && mark a VmHWM; }
    begin "$side" && ask a "$3" 1 fill "$2" $size && ask a "$3" 1 add && peak a written
    begin "$side" && ask a "$3" 1 read && peak a loaded
    ask a "$3" 1 add && ask a "$3" 1 fill "$2" $((size - 1000))
    peak a "loaded, changed, replaced"
    kill_nodes
    for node in a b; do
        start $node "$side" --cluster bench --listen 127.0.0.1:0 --node $node
        await has_said $node "this node '$node' is up"
        mark $node VmHWM
    done
    ask a "$3" 1 read && ask a "$3" 1 migrate a && ask a "$3" 1 read
    ask a "$3" 1 migrate b && ask a "$3" 1 read
    peak a "migrated, source" && peak b "migrated, target"
    end_node a TERM && end_node b TERM
    begin "$side.2" && ask a "$3" 1 add && peak a "schema migration"
    kill_nodes
}

# A grain frees its copies after ten seconds, and the allocator returns the memory later.
idle_seconds=${IDLE_SECONDS:-30}
mkdir next
sed 's|//2\([^`]\)|\1|' "$here/state.jan" >next/state.jan
for side in "${!builds[@]}"; do
    "${builds[$side]}/bin/janusc" build "$here/state.jan" -o "$side"
    "${builds[$side]}/bin/janusc" build next/state.jan -o "$side.2"
    for shape in text list; do
        weigh_many $shape
        weigh_many $shape key
    done
    store=huge.$side.db
    weigh_huge SQLite text 1
    weigh_huge SQLite list 2
    rm -rf "$store"* "$server/data"
    postgresql start
    store="postgresql:///postgres?user=janus&host=$server"
    weigh_huge PostgreSQL text 1
    weigh_huge PostgreSQL list 2
    postgresql kill
done

printf '%-56s%8s%8s\n' "memory, as a multiple of the state" now before
for title in "${titles[@]}"; do
    printf '%-56s%8s%8s\n' "$title" "${figures[now/$title]}" "${figures[before/$title]:-}"
    printf '{"name": "%s", "now": %s, "before": %s}\n' "$title" "${figures[now/$title]}" \
        "${figures[before/$title]:-null}" >>"$json"
done
