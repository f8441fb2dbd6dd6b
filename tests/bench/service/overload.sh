#!/usr/bin/env bash
# Offers three nodes up to five times the load that they can serve, and measures the goodput, the
# p99 of successful requests, the memory and the time to recover. A trigger slows PostgreSQL down,
# so that the store is the bottleneck and the load generator is not. SVG=FILE also draws a plot.
#   overload.sh BUILD [--against OLDER] [--json FILE]
set -euo pipefail
svg=${SVG:+$(realpath "$SVG")}
source "$(dirname "${BASH_SOURCE[0]}")/counter.sh" "$@"
postgresql start || exit 0
timeout_ms=1000
ulimit -n "$(ulimit -H -n)"

start_slow_service() { # SIDE
    start_service "$1" 3 postgresql
    postgresql sql "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql
            AS 'BEGIN PERFORM pg_sleep(0.002); RETURN NEW; END';
        CREATE TRIGGER slow BEFORE INSERT OR UPDATE ON janus_grains
            FOR EACH ROW EXECUTE FUNCTION slow()"
}

open_loop() { node "$here/open_loop.js" "$1" "$(compute "$2 * $capacity")" "$3" $ports; }

mebibytes() {
    for pid in "${process[@]}"; do cat "/proc/$pid/status"; done |
        awk '/^VmHWM/ { sum += $2 } END { printf "%.0f\n", sum / 1024 }'
}

start_slow_service now
read -r succeeded _ elapsed < <(closed_loop add "$seconds" 1000000000 192)
capacity=$(compute "$succeeded / $elapsed")
kill_nodes
echo "overload: the capacity is $capacity requests/s, and requests time out after $timeout_ms ms"

format='%-16s%8s%12s%12s%10s%12s\n'
printf "$format" "load / capacity" build goodput/s "/ capacity" "p99 ms" "peak MiB"
for load in 0.5 0.9 1.2 2 3 5; do
    for side in "${sides[@]}"; do
        start_slow_service "$side"
        read -r goodput p99 < <(open_loop steady $load $((2 * seconds)))
        share=$(compute "$goodput / $capacity" 2)
        printf "$format" $load "$side" "$goodput" "$share" "${p99/NaN/}" "$(mebibytes)"
        printf '{"name": "load %s: %s", "goodput / capacity": %s, "p99 in ms": %s}\n' $load \
            "$side" "$share" "${p99/NaN/null}" >>"$json"
        echo "$load $share $p99" >>"$side.points"
        kill_nodes
    done
done

for side in "${sides[@]}"; do
    start_slow_service "$side"
    recovery=$(open_loop recovery 5 20)
    echo "$side: after 20 s at five times the capacity, requests fail for another $recovery s"
    printf '{"name": "recovery: %s", "seconds": %s}\n' "$side" "$recovery" >>"$json"
    kill_nodes
done

[[ -z $svg ]] || gnuplot -e "svg = '$svg'; builds = '${sides[*]}'; timeout = $timeout_ms" \
    "$here/overload.gnuplot"
