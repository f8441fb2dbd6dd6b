#!/usr/bin/env bash
# fuzz.sh TARGET SECONDS [OPTION...]: runs a libFuzzer target over the corpus. A failing input is
# saved in the current folder; move it to tests/compiler/fuzz/found once the bug is fixed.
# JANUS_CORPUS names a folder in which the fuzzer keeps its corpus between runs.
set -euo pipefail
. "$(dirname "$0")/corpus.sh"

target=$1 seconds=$2
shift 2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/seeds"
corpus "$work/seeds"
learnt=${JANUS_CORPUS:-$work/learnt}
mkdir -p "$learnt"
# A target whose input is not Janus may have a dictionary of its own.
dictionary=$(dirname "$0")/${target##*fuzz_}.dict
[[ -e "$dictionary" ]] || dictionary=$(dirname "$0")/janus.dict
"$target" "$learnt" "$work/seeds" -max_total_time="$seconds" -max_len=5000 -timeout=20 \
    -rss_limit_mb=4096 -dict="$dictionary" -print_final_stats=1 "$@"
