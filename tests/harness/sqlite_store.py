"""Runs SQL on the rows of an SQLite store, whichever of its tables has them."""

import re
import sqlite3
from contextlib import closing


def on_grains(path, statement):
    """Runs a statement as if `grains` had the rows of all types.

    Returns the first value of a SELECT, and otherwise the number of changed rows.
    """
    named = re.compile(r"\b(FROM|UPDATE) grains\b")
    is_query = statement.startswith("SELECT")
    with closing(sqlite3.connect(path, timeout=60, isolation_level=None)) as store, store:
        store.execute("BEGIN" if is_query else "BEGIN IMMEDIATE")
        tables = ["grains", *(name for name, in store.execute("SELECT name FROM janus_types"))]
        if is_query:
            union = " UNION ALL ".join(f"SELECT * FROM {table}" for table in tables)
            return store.execute(named.sub(f"FROM ({union})", statement)).fetchone()[0]
        return sum(store.execute(named.sub(rf"\1 {table}", statement)).rowcount for table in tables)
