#!/usr/bin/env bash
# replay.sh TARGET [N]: runs a fuzz target on the corpus without libFuzzer. Only every Nth program
# is used, which keeps unoptimised builds fast.
set -euo pipefail
. "$(dirname "$0")/corpus.sh"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
corpus "$work" "${2:-1}"
"$1" "$work"/*
