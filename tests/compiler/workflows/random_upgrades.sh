#!/usr/bin/env bash
# random_upgrades.sh JANUSC FIRST_SEED COUNT: adds steps, branches, loops and deferred blocks to
# random workflows. `schema diff` must accept that, and no instance may become stuck.
set -euo pipefail
janusc=$(realpath "$1")
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir old
python3 -B "$here/generate.py" "$2" "$3" older >old/flows.jan
python3 -B "$here/generate.py" "$2" "$3" >flows.jan
"$janusc" test --upgrade-from old --seeds 8 --time 6h -Wno-W0080 --accept no-rollback flows.jan
