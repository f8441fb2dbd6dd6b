# Helpers for the parts of service.sh, which measure the durable counter of counter.jan. Source this
# file with the script's arguments. It changes to an empty folder and builds the service there.

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../workloads.sh"
source "$here/../nodes.sh"
read_comparison --with-json "$1" --rounds 3 "${@:2}"
seconds=${SECONDS_PER_RUN:-4} timeout_ms=5000 work="$(mktemp -d -p /var/tmp)"
postgresql_url="postgresql:///postgres?user=janus&host=$work"
postgresql() { bash "$here/../../harness/postgresql.sh" "$1" "$work" "${@:2}"; }
trap 'kill_nodes; postgresql kill >/dev/null || true; rm -rf "$work"' EXIT
cd "$work"

sides=(now ${builds[before]:+before})
for side in "${sides[@]}"; do
    "${builds[$side]}/bin/janusc" build "$here/counter.jan" -o "counter_$side"
done

# Starts the service on an empty store, and sets `ports`. A single node runs without a cluster.
start_service() { # SIDE NODES sqlite|postgresql
    local node nodes=(a b c) command=("./counter_$1" --store store.db)
    rm -f store.db* ./*.port
    if [[ $3 == postgresql ]]; then
        postgresql sql "SET client_min_messages = error;
            DROP SCHEMA public CASCADE; CREATE SCHEMA public"
        command=("./counter_$1" --store "$postgresql_url")
    fi
    if (($2 == 1)); then
        command=(env -u JANUS_NODE "${command[@]}")
    else
        command+=(--cluster bench --listen 127.0.0.1:0)
    fi
    for node in "${nodes[@]:0:$2}"; do
        start_node "$node" "${command[@]}" $timeout_ms >"$node.port"
        await test -s "$node.port"
    done
    ports=$(cat ./*.port)
}

# Prints the CPU seconds that the servers and the database have used so far.
cpu() {
    local pid pids=("${process[@]}")
    if [[ -f data/postmaster.pid ]]; then
        pid=$(head -1 data/postmaster.pid)
        pids+=("$pid" $(pgrep -P "$pid"))
    fi
    cpu_seconds "${pids[@]}"
}

# Keeps the connections busy. Prints the successful requests, the failed ones and the seconds.
closed_loop() { # add|get SECONDS [KEYS] [CONNECTIONS]
    PORTS=$ports wrk -t 3 -c "${4:-96}" -d "$2" --timeout 30 -s "$here/requests.lua" \
        "http://127.0.0.1:${ports%%[^0-9]*}" -- "$1" "${3:-1000}" | sed -n 's/^result//p'
}

# Appends the requests per second and the CPU microseconds per request to NAME.figures.
measure() { # NAME add|get [CONNECTIONS]
    local before succeeded failed elapsed
    before=$(cpu)
    read -r succeeded failed elapsed < <(closed_loop "$2" "$seconds" 1000 "${3:-}")
    ((failed == 0)) || give_up "$failed requests have failed in the run '$1'"
    echo "$(compute "$succeeded / $elapsed") $(compute "($(cpu) - $before) * 1e6 / $succeeded" 1)" \
        >>"$1.figures"
}

rate_of() { cut -d ' ' -f 1 "$1.figures" | median; } # NAME
cpu_of() { cut -d ' ' -f 2 "$1.figures" | median; }  # NAME
