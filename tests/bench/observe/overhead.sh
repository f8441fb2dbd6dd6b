#!/usr/bin/env bash
# Measures what observing costs the durable counter of service, on one node with SQLite. The
# service runs in up to four ways, and each is compared with the way before it:
#   before   the older build
#   off      this build, with nothing switched on
#   admin    with --admin, whose metrics and dashboard are each fetched once a second
#   traced   the same, and 1 % of the requests are traced
# The costs are smaller than the changes in the speed of a virtual machine from one second to the
# next. All ways therefore run at the same time, and the figure is requests per second of CPU time.
#   overhead.sh BUILD [--against OLDER] [--rounds N]
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../service/counter.sh" "$@"
ways=(${builds[before]:+before} off admin traced)
export JANUS_ADMIN_TOKEN=a-token-for-the-benchmark

# Starts the service in a folder of its own, in which observer.js looks for the admin port.
start_way() { # WAY
    local side=now settings=()
    mkdir "$1"
    [[ $1 != before ]] || side=before
    if [[ $1 == admin || $1 == traced ]]; then
        start_node "observer_$1" env -C "$1" node "$here/../observe/observer.js" >"$1/sink_port"
        await test -s "$1/sink_port"
        settings=(JANUS_ADMIN=127.0.0.1:0)
    fi
    if [[ $1 == traced ]]; then
        settings+=("OTEL_EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:$(<"$1/sink_port")"
            OTEL_TRACES_SAMPLER=parentbased_traceidratio OTEL_TRACES_SAMPLER_ARG=0.01)
    fi
    start_node "$1" env -u JANUS_NODE "${settings[@]}" "./counter_$side" --store "$1/store.db" \
        $timeout_ms >"$1/port"
    await test -s "$1/port"
    if ((${#settings[@]} > 0)); then
        grep -o -m 1 'http://[0-9.:]*' "$1.log" >"$1/admin_url"
        await has_said "observer_$1" "has fetched both"
    fi
}

measure_way() { # WAY
    local way=$1 ports
    ports=$(<"$way/port")
    cpu() { cpu_seconds "${process[$way]}"; }
    closed_loop add 1 >/dev/null
    measure "$way" add
}

# Each round has new processes, because the memory that a process happens to get affects its speed.
for ((round = 0; round < rounds; ++round)); do
    loads=()
    for way in "${ways[@]}"; do start_way "$way"; done
    for way in "${ways[@]}"; do
        measure_way "$way" &
        loads+=($!)
    done
    for load in "${loads[@]}"; do wait "$load"; done
    await has_said observer_traced "has received spans"
    end_node observer_admin TERM
    end_node observer_traced TERM
    kill_nodes
    rm -r "${ways[@]}"
done

# Prints the median, the lowest and the highest of the rounds' ratios.
ratios() { # WAY OTHER_WAY
    paste "$1.figures" "$2.figures" | awk '{ printf "%.3f\n", $4 / $2 }' | sort -n >ratios
    echo "$(compute "$(median <ratios)" 3) ($(head -1 ratios) to $(tail -1 ratios))"
}

declare -A titles=([before]="the older build" [off]="everything off"
    [admin]="metrics and an open dashboard" [traced]="also traces, sampled at 1 %")
format='%-32s%16s%30s\n'
printf "$format" "durable requests on one node" "CPU us/request" "rate / the line above"
previous=""
for way in "${ways[@]}"; do
    printf "$format" "${titles[$way]}" "$(cpu_of "$way")" \
        "${previous:+$(ratios "$way" "$previous")}"
    previous=$way
done
