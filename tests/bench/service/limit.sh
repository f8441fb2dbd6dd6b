#!/usr/bin/env bash
# Measures the peak memory while 4 GB of grains are written and read under a limit of 256 MiB, and
# the memory 40 s after a burst of a million messages. It needs 5 GB in /var/tmp.
#   limit.sh BUILD [--json FILE]
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "$here/../workloads.sh"
read_comparison --with-json "$@"

work="$(mktemp -d -p /var/tmp)"
trap 'rm -rf "$work"' EXIT
cd "$work"
"${builds[now]}/bin/janusc" build "$here/limit.jan" -o limit

measure() { # TITLE NAME_OF_THE_SECOND_FIGURE ARGUMENT...
    local peak other
    read -r peak other < <(./limit --store store.db "${@:3}")
    wait $!
    printf '%-52s%6s MiB at the peak, %s %s\n' "$1" "$peak" "$other" "$2"
    printf '{"name": "%s", "now": %s, "before": null}\n' "MiB at the peak, $1" "$peak" \
        "$2, $1" "$other" >>"$json"
}

for run in "write 64" "read 1" "read 64" "read 1000"; do
    measure "${run% *} 80,000 grains of 50 kB, ${run#* } at a time" "failed calls" \
        --memory-limit-mb 256 "${run% *}" 80000 50000 "${run#* }"
done
for size in 0 50 200; do
    measure "a million messages with $size bytes of text" "MiB afterwards" burst "$size"
done
