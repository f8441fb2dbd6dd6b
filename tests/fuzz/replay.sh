#!/usr/bin/env bash
# replay.sh TARGET [N]: gives a target the corpus, where there is no libFuzzer. An unoptimised
# build takes only each Nth program.
set -euo pipefail
. "$(dirname "$0")/corpus.sh"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
corpus "$work" "${2:-1}"
"$1" "$work"/*
