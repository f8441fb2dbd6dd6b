"""remove_layouts.py STORE [--and-schemas]: makes SQLite rows look like an earlier Janus wrote."""

import sqlite3
import sys

TRAILER_KEY_BYTES = 5
TRAILER_END = b"\x01\x01"
SNAPSHOTS = "SELECT rowid, bytes, min(etag) FROM {} WHERE length(bytes) GROUP BY type, key"

with sqlite3.connect(sys.argv[1]) as store:
    for table in "grains", "pieces":
        for row, state, _ in store.execute(SNAPSHOTS.format(table)).fetchall():
            if state.endswith(TRAILER_END):
                trailer_key = state[: -len(TRAILER_END)][-TRAILER_KEY_BYTES:]
                snapshot = state[: state.index(trailer_key)]
                store.execute(f"UPDATE {table} SET bytes = ? WHERE rowid = ?", (snapshot, row))
    assert store.total_changes > 0, "no row has a layout"
    store.execute("UPDATE grains SET checksum = 0 WHERE type <> '@schema'")
    if "--and-schemas" in sys.argv:
        store.execute("DELETE FROM grains WHERE type = '@schema'")
