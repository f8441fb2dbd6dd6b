#!/usr/bin/env bash
# SQLite 3.40.1 (Debian 12). A checkpoint that a reader holds up does not bring the file to the
# reader's snapshot: it skips every page that has changed again since. We expected a counter that
# each transaction raises to tell all versions of the file apart. It stays at 0 in the file while
# another table of the same transaction arrives there.
# Fails if that changes. Installs the pinned package into a temporary folder.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
apt-get download libsqlite3-0=3.40.1-2+deb12u2 >/dev/null
dpkg -x ./*.deb .
LD_LIBRARY_PATH=$(echo "$work"/usr/lib/*-linux-gnu) /usr/bin/python3 - <<'PYTHON'
import sqlite3
import subprocess

writer, reader = (sqlite3.connect("a.db", isolation_level=None) for _ in range(2))
writer.executescript("""
    CREATE TABLE counter (n); CREATE TABLE other (n);
    INSERT INTO counter VALUES (0); INSERT INTO other VALUES (0);
    PRAGMA journal_mode=WAL;
    BEGIN; UPDATE counter SET n = 1; UPDATE other SET n = 1; COMMIT""")
reader.executescript("BEGIN; SELECT * FROM other")
writer.executescript("UPDATE counter SET n = 2; PRAGMA wal_checkpoint(PASSIVE)")
subprocess.run(["cp", "a.db", "copy.db"], check=True)
seen = sqlite3.connect("copy.db").execute("SELECT * FROM counter, other").fetchone()
print(f"{sqlite3.sqlite_version}: the file without its log has {seen}")
assert seen == (0, 1)
PYTHON
