#!/usr/bin/env bash
# random_workflows.sh JANUSC FIRST_SEED COUNT [RUNS]: compares workflows with plain functions.
# Each run has another input, schedule and four moments of cancellation.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
python3 -B "$(dirname "$0")/generate.py" "$2" "$3" >"$work/flows.jan"
"$1" test --sim --faults none --seeds "${4:-5}" --time 6h -Wno-W0080 "$work/flows.jan"
