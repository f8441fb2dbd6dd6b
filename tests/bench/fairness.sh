#!/usr/bin/env bash
# Measures how a busy actor delays other actors, on one and two workers. Prints percentiles of timer
# delay and ask latency in microseconds. Then it measures the cost of a request while many others
# are pending.
#   fairness.sh PROGRAMS [SAMPLES]
# PROGRAMS is the build's bin folder. A plain function that never ends occupies a whole worker, so
# that case runs only with two workers.
set -euo pipefail

latency="$1/workloads/latency"
samples="${2:-1000}"
printf '%-10s %7s   %s\n' spins workers "timer and ask, microseconds"
for who in none handler annotated heavy plain; do
    for workers in 1 2; do
        [[ "$who $workers" != "plain 1" ]] || continue
        said="$("$latency" --workers "$workers" "$who" "$samples" 2>/dev/null)"
        printf '%-10s %7s   %s\n' "$who" "$workers" "${said//$'\n'/,  }"
    done
done

printf '\n%-10s %s\n' open "ns for each request"
for depth in 10 1000 50000 500000; do
    printf '%-10s %s\n' "$depth" \
        "$("$1/workloads/ask_depth" --workers 1 "$depth" | awk '{ printf "%.0f", $2 / $3 }')"
done
