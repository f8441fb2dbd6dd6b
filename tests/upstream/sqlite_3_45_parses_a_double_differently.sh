#!/usr/bin/env bash
# SQLite 3.40.0, 3.45.3 and 3.53.4 (conda-forge). The first two read the JSON number
# 88.6764444228616 as a double that is one unit in the last place above the nearest one, which
# 3.53.4 returns. We expected all versions to agree. It matters for an index on such an expression,
# because one version does not find the entries that another version has written. Debian 12's
# 3.40.1, which this script does not run, agrees with 3.53.4; we have not found out why.
# Seen on x86-64: the bits 40562B4ADD8C7024, 40562B4ADD8C7024 and 40562B4ADD8C7023.
# Fails if that changes. Needs micromamba, and installs the releases in a temporary folder.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

bits_by() { # VERSION
    micromamba create -y -q -p "$work/$1" --override-channels -c conda-forge "sqlite=$1" >/dev/null
    "$1/bin/sqlite3" :memory: \
        "SELECT hex(ieee754_to_blob(CAST('{\"v\":88.6764444228616}' ->> '\$.v' AS REAL)))"
}
seen="$(bits_by 3.40.0) $(bits_by 3.45.3) $(bits_by 3.53.4)"
echo "SQLite 3.40.0, 3.45.3 and 3.53.4 read: $seen"
[[ "$seen" == "40562B4ADD8C7024 40562B4ADD8C7024 40562B4ADD8C7023" ]]
