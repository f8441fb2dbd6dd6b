#!/usr/bin/env bash
# SQLite 3.40.0 and 3.53.4 (conda-forge). The first turns the Unix time of 1 March 300 into
# 29 February 300, a day that its Gregorian calendar does not have. The second returns 1 March. We
# expected all versions to agree on the years 1 to 9999. It matters for an index on `datetime`,
# because one version does not find the entries that another version has written.
# Fails if that changes. Needs micromamba, and installs the releases in a temporary folder.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

date_by() { # VERSION
    micromamba create -y -q -p "$work/$1" --override-channels -c conda-forge "sqlite=$1" >/dev/null
    "$1/bin/sqlite3" :memory: "SELECT date(-52695014400, 'unixepoch')"
}
seen="$(date_by 3.40.0) $(date_by 3.53.4)"
echo "SQLite 3.40.0 and 3.53.4 return: $seen"
[[ "$seen" == "0300-02-29 0300-03-01" ]]
