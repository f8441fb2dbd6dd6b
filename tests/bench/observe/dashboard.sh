#!/usr/bin/env bash
# dashboard.sh BIN ROUNDS [GRAINS...]: measures how long a refresh of the dashboard takes on a node
# that has a thousand or a million active grains, and is busy calling them. Each round has ten
# refreshes, a second apart as on an open page.
set -euo pipefail
bin=$1 rounds=$2
sizes=("${@:3}")
((${#sizes[@]} > 0)) || sizes=(1000 1000000)
work=$(mktemp -d)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$work"' EXIT
"$bin/janusc" build "$(dirname "$0")/dashboard.jan" -o "$work/counters"
export JANUS_ADMIN_TOKEN=a-token-for-this-benchmark

# Prints the seconds that the request has taken, and the size of the response.
request() { # PATH
    curl -fsS -o "$work/response" -w '%{time_total} %{size_download}\n' \
        -H "Authorization: Bearer $JANUS_ADMIN_TOKEN" "$url/api/$1"
}

summarise() { # WHAT FILE
    sort -g "$2" | awk -v what="$1" '
        { ms[NR] = $1 * 1000; if ($2 > bytes) bytes = $2 }
        END { printf "dashboard, %s: median %.1f ms, slowest %.1f ms, %d bytes\n",
              what, ms[int((NR + 1) / 2)], ms[NR], bytes }'
}

for grains in "${sizes[@]}"; do
    : >"$work/out" >"$work/refreshes" >"$work/lookups"
    "$work/counters" --store memory --admin 127.0.0.1:0 "$grains" >>"$work/out" 2>"$work/log" &
    until grep -q ready "$work/out"; do
        kill -0 $! 2>/dev/null || { cat "$work/log" >&2 && exit 1; }
        sleep 0.2
    done
    url=$(sed -n 's|.*dashboard: open \(.*\)/$|\1|p' "$work/log")
    for _ in $(seq $((rounds * 10))); do
        sleep 1
        request "grain?type=Counter&key=$((grains / 2))" >>"$work/lookups"
        request cluster >>"$work/refreshes"
    done
    grep -q "\"active\":${grains}[,}]" "$work/response" &&
        grep -q '"busiest_grains":\[{"grain":{"name":"Counter(0)"' "$work/response" ||
        { echo "the report lacks the active grains, or the busiest one" >&2 && exit 1; }
    summarise "a refresh with $grains active grains" "$work/refreshes"
    summarise "one of $grains active grains" "$work/lookups"
    kill -9 $! && { wait $! || true; } 2>/dev/null
done
