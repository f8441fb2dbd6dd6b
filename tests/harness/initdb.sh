#!/usr/bin/env bash
# initdb.sh DATA COMMAND...: creates a database in the folder DATA by running `COMMAND... DATA`.
#
# initdb takes ten times as long as a copy of its result. So if JANUS_EMPTY_DATABASES names a
# folder, the first result of each command is kept there, and later calls copy that result. The
# copies have the same system identifier.
set -euo pipefail

data=$1
shift
[[ -d "${JANUS_EMPTY_DATABASES:-}" ]] || exec "$@" "$data"

kept="$JANUS_EMPTY_DATABASES/$(cksum <<<"$*" | tr ' ' -)"
[[ ! -d "$kept" ]] || exec cp -aT "$kept" "$data"

"$@" "$data"
# Tests run in parallel, so the copy gets its name only when it is complete. The renaming fails if
# another test was faster.
copy=$(mktemp -d "$kept.XXXXXX")
cp -aT "$data" "$copy"
mv -T "$copy" "$kept" 2>/dev/null || rm -rf "$copy"
