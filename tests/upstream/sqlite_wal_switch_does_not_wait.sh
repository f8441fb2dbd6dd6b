#!/usr/bin/env bash
# SQLite 3.40.1 (Debian 12). `PRAGMA journal_mode=WAL` does not wait for the busy time-out while
# another connection is in the middle of a write (BEGIN IMMEDIATE): it fails at once with "database
# is locked". An INSERT in its place waits. We expected both to wait; programs that start together
# on a new database therefore fail now and then.
# Seen: the switch fails within 0.5 s, the insert after the whole time-out of 2 s.
# Fails if that changes. Installs the pinned packages into a temporary folder.
set -euo pipefail

version=3.40.1-2+deb12u2
work=$(mktemp -d)
trap 'exec 3>&-; wait; rm -rf "$work"' EXIT
cd "$work"
apt-get download "sqlite3=$version" "libsqlite3-0=$version" >/dev/null
for package in ./*.deb; do dpkg -x "$package" .; done
sqlite() {
    LD_LIBRARY_PATH=$(echo usr/lib/*-linux-gnu) usr/bin/sqlite3 -cmd ".timeout 2000" "$@"
}

sqlite a.db "CREATE TABLE t(x)"
mkfifo orders
sqlite a.db <orders >writer.txt &
exec 3>orders
echo "BEGIN IMMEDIATE; SELECT 'writing';" >&3
until grep -q writing writer.txt; do sleep 0.1; done

# Milliseconds until the statement fails as the database is locked.
fails_after() {
    local begin message
    begin=$(date +%s%3N)
    message=$(sqlite a.db "$1" 2>&1) && { echo "did not fail: $1" >&2; exit 1; }
    [[ "$message" == *"database is locked"* ]] || { echo "$message" >&2; exit 1; }
    echo $(($(date +%s%3N) - begin))
}
switch=$(fails_after "PRAGMA journal_mode=WAL")
insert=$(fails_after "INSERT INTO t VALUES (1)")
echo "$(sqlite :memory: 'SELECT sqlite_version()'): the switch failed after $switch ms," \
    "the insert after $insert ms"
((switch < 500 && insert >= 2000))
