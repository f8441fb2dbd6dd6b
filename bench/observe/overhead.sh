#!/usr/bin/env bash
# Measures the throughput of the durable counter of bench/service on one node with SQLite, in up to
# four ways. Each round runs all of them, and each is compared with the way before it in that round.
#   before   the older build
#   off      this build, with nothing switched on
#   admin    with --admin, whose metrics and dashboard are each fetched once a second
#   traced   the same, and 1 % of the requests are traced
#   overhead.sh BUILD [--against OLDER] [--rounds N]
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../service/counter.sh" "$@"
ways=(${builds[before]:+before} off admin traced)
export JANUS_ADMIN_TOKEN=a-token-for-the-benchmark

start_observed_service() { # admin|traced
    local settings=(JANUS_ADMIN=127.0.0.1:0)
    rm -f admin_url sink_port
    start_node observer node "$here/../observe/observer.js" >sink_port
    await test -s sink_port
    [[ $1 != traced ]] || settings+=("OTEL_EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:$(<sink_port)"
        OTEL_TRACES_SAMPLER=parentbased_traceidratio OTEL_TRACES_SAMPLER_ARG=0.01)
    export "${settings[@]}"
    start_service now 1 sqlite
    unset "${settings[@]%%=*}"
    grep -o -m 1 'http://[0-9.:]*' a.log >admin_url
    await has_said observer "has fetched both"
}

# The CPU time of the observer is not that of the service.
cpu() { cpu_seconds "${process[a]}"; }

run_way() { # WAY
    case "$1" in
    before) start_service before 1 sqlite ;;
    off) start_service now 1 sqlite ;;
    *) start_observed_service "$1" ;;
    esac
    closed_loop add 1 >/dev/null
    measure "$1" add
    [[ $1 != traced ]] || await has_said observer "has received spans"
    [[ -z ${process[observer]:-} ]] || end_node observer TERM
    kill_nodes
}

# Every other round runs in reverse, so that a machine that slows down favours no way.
for ((round = 0; round < rounds; ++round)); do
    for ((i = 0; i < ${#ways[@]}; ++i)); do run_way "${ways[round % 2 ? -1 - i : i]}"; done
done

# Prints the median, the lowest and the highest of the rounds' ratios of throughput.
ratios() { # WAY OTHER_WAY
    paste "$1.figures" "$2.figures" | awk '{ printf "%.3f\n", $1 / $3 }' | sort -n >ratios
    echo "$(compute "$(median <ratios)" 3) ($(head -1 ratios) to $(tail -1 ratios))"
}

declare -A titles=([before]="the older build" [off]="everything off"
    [admin]="metrics and an open dashboard" [traced]="also traces, sampled at 1 %")
format='%-32s%12s%16s%30s\n'
printf "$format" "durable requests on one node" requests/s "CPU us/request" "/ the line above"
previous=""
for way in "${ways[@]}"; do
    printf "$format" "${titles[$way]}" "$(rate_of "$way")" "$(cpu_of "$way")" \
        "${previous:+$(ratios "$way" "$previous")}"
    previous=$way
done
