#!/usr/bin/env bash
# Compares classic actor programs with their Go versions, in median seconds of interleaved runs.
# Go is shown with the better of its times on one thread and on all cores. Then the script measures
# the cost of an iteration in each kind of loop. `./dev bench classic` calls it.
#   classic.sh BUILD [--against OLDER] [--rounds N] [--json FILE]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/workloads.sh"
read_comparison --with-json "$@"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
cd "$work"

for side in "${!builds[@]}"; do
    cmake --install "${builds[$side]}" --prefix "$work/$side/janus" >log
    cmake -S "$here/classic" -B "$side" -G Ninja "-DCMAKE_CXX_FLAGS=-O2 -DNDEBUG" \
        "-DJanus_ROOT=$work/$side/janus" >log
    cmake --build "$side" -j 2 >log || { cat log >&2 && exit 1; }
done

row() { # PROGRAM ARGUMENTS...
    local round figures=() TIMEFORMAT=%R
    go build -o "golang/$1" "$here/classic/$1.go"
    rm -f ./*.figures
    for ((round = 0; round < rounds; ++round)); do
        for side in "${!builds[@]}" golang; do
            { time "$side/$1" "${@:2}" 2>/dev/null | tr -d , >"$side.out"; } 2>>"$side.figures"
        done
        { time GOMAXPROCS=1 "golang/$1" "${@:2}" &>/dev/null; } 2>>one_thread.figures
        diff now.out golang.out
    done
    if (($(compute "($(median <one_thread.figures) < $(median <golang.figures))"))); then
        mv one_thread.figures golang.figures
    fi
    for side in now golang before; do
        figures+=("$([[ -s $side.figures ]] && median <$side.figures || echo null)")
    done
    printf '%-34s%8s%8s%8.2f%8s\n' "$*" "${figures[@]:0:2}" \
        "$(awk "BEGIN { print ${figures[0]} / ${figures[1]} }")" "${figures[2]/null/}"
    printf '{"name": "%s", "janus": %s, "go": %s, "before": %s}\n' "$*" "${figures[@]}" >>"$json"
}

: >"$json"
printf '%-34s%8s%8s%8s%8s\n' "" Janus Go ratio "${builds[before]:+before}"
row graph_search 100 4
row tokens 8 1000000 20000000
row shortest_paths 600 50
row queens 12 4 4
row bounded_buffer 40 40 50000 50
row bounded_channel 40 40 50000 50
for way in pingpong stream0 stream128 select; do
    row channels $way 5000000
done
for side in "${!builds[@]}"; do
    printf '\npicoseconds a round, %s\n' "$side"
    "$side/loops"
done
