"""Runs SQL on the rows of an SQLite store, whichever of its tables has them."""

import re
import sqlite3
import struct
import zlib
from contextlib import closing


def on_grains(path, statement, **functions):
    """Runs a statement as if `grains` had the rows of all types.

    Returns the first value of a SELECT, and otherwise the number of changed rows.
    """
    named = re.compile(r"\b(FROM|UPDATE) grains\b")
    is_query = statement.startswith("SELECT")
    with closing(sqlite3.connect(path, timeout=60, isolation_level=None)) as store, store:
        for name, function in functions.items():
            store.create_function(name, -1, function)
        store.execute("BEGIN" if is_query else "BEGIN IMMEDIATE")
        tables = ["grains", *(name for name, in store.execute("SELECT name FROM janus_types"))]
        if is_query:
            union = " UNION ALL ".join(f"SELECT * FROM {table}" for table in tables)
            return store.execute(named.sub(f"FROM ({union})", statement)).fetchone()[0]
        return sum(store.execute(named.sub(rf"\1 {table}", statement)).rowcount for table in tables)


def metadata_checksum(type_name, key, *numbers):
    """Mirrors `checksum_of_metadata`. The numbers are those of its `Metadata`."""
    name = type_name.encode()
    return zlib.crc32(name + key + struct.pack("<6q", *numbers, len(name))) << 31


def set_times(path, stored_at, next_reminder, condition):
    """Sets the times of rows to two SQL expressions, and keeps their checksums right."""

    def checksum(present, old_time, old_due, time, due, *row):
        return present ^ metadata_checksum(*row, old_time, old_due) ^ metadata_checksum(
            *row, time, due
        )

    on_grains(
        path,
        f"UPDATE grains SET stored_at = {stored_at}, next_reminder = {next_reminder},"
        f" checksum = moved(checksum, stored_at, next_reminder, {stored_at}, {next_reminder},"
        f" type, key, bytes IS NOT NULL, etag, revision) WHERE {condition}",
        moved=checksum,
    )
