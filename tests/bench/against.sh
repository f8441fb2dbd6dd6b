#!/usr/bin/env bash
# Runs the actor workloads of two builds alternately on one worker. Prints the median times and the
# median of each round's ratio, which is far less sensitive to changes in the machine's speed.
# `./dev bench --against` calls this script.
#   against.sh PROGRAMS OLDER [--rounds N] [WORKLOAD...]
# PROGRAMS is the build's bin folder. OLDER is a build folder, or a checkout with build/release.
set -euo pipefail

programs="$1/workloads"
older="$2"
shift 2
source "$(dirname "${BASH_SOURCE[0]}")/workloads.sh"
rounds=15
wanted=()
while (($# > 0)); do
    case "$1" in
    --rounds) rounds="${2:-}" && shift ;;
    -*) echo "bench: unknown option '$1'" >&2 && exit 2 ;;
    *) wanted+=("$1") ;;
    esac
    shift
done
check_rounds

before="$(older_build "$older" bin/workloads/ping_pong)/bin/workloads"

# Prints nanoseconds per message, or bytes per actor for the idle workload.
measure() { # FOLDER PROGRAM ARGUMENTS...
    local folder="$1" program="$2" usage
    shift 2
    if [[ "$program" != idle ]]; then
        "$folder/$program" --workers 1 "$@" | awk '/^RES/ { printf "%.3f\n", $2 / $3 }'
        return
    fi
    usage="$(mktemp)"
    for count in 1000 "$1"; do
        "$programs/measure" "$usage" "$folder/idle" --workers 1 "$count" >/dev/null
        echo "$count $(cat "$usage")"
    done | awk 'NR == 1 { base = $3 } END { printf "%.3f\n", ($3 - base) * 1024 / $1 }'
    rm -f "$usage"
}

printf '%-8s %9s %9s %7s\n' "" before now ratio
for line in "${workloads[@]}"; do
    read -r name program numbers <<<"$line"
    is_wanted "$name" ${wanted[@]+"${wanted[@]}"} || continue
    old=() new=() ratios=()
    for ((round = 0; round < rounds; ++round)); do
        # Alternate which build runs first, because the machine may heat up or get busy over time.
        # shellcheck disable=SC2086
        if ((round % 2 == 0)); then
            old+=("$(measure "$before" "$program" $numbers)")
            new+=("$(measure "$programs" "$program" $numbers)")
        else
            new+=("$(measure "$programs" "$program" $numbers)")
            old+=("$(measure "$before" "$program" $numbers)")
        fi
        ratios+=("$(awk "BEGIN { print ${new[-1]} / ${old[-1]} }")")
    done
    printf '%-8s %9.1f %9.1f %7.3f\n' "$name" "$(printf '%s\n' "${old[@]}" | median)" \
        "$(printf '%s\n' "${new[@]}" | median)" "$(printf '%s\n' "${ratios[@]}" | median)"
done
