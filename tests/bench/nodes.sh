# Helpers that run real processes as the nodes of a cluster, for the benchmarks. Source this file
# in an empty folder.

declare -A process=()
trap 'exit 1' TERM

give_up() {
    echo "FAILED: $*"
    tail -n 12 ./*.log
    exit 1
} >&2

# Repeats the command until it succeeds, for at most a minute.
await() {
    local limit=$((SECONDS + 60))
    until "$@"; do
        ((SECONDS < limit)) || give_up "waited in vain for: $*"
        sleep 0.02
    done
}

has_said() { grep -qs -- "$2" "$1.log"; } # NODE TEXT

start_node() { # NODE COMMAND...
    : >"$1.log"
    JANUS_NODE=$1 "${@:2}" 2>>"$1.log" &
    process[$1]=$!
}

join_node() { # NODE COMMAND...
    start_node "$@"
    await has_said "$1" "this node '$1' is up"
}

end_node() { # NODE TERM|KILL|0: with 0 it ends by itself
    local status=0
    { kill "-$2" "${process[$1]}" || true && wait "${process[$1]}" || status=$?; } 2>/dev/null
    unset "process[$1]"
    [[ $2/$status =~ ^(KILL/137|(TERM|0)/0)$ ]] || give_up "node $1 has ended with $status"
}

kill_nodes() {
    ((${#process[@]} == 0)) || { kill -9 "${process[@]}" || true && wait "${process[@]}"; } || true
    process=()
} 2>/dev/null
