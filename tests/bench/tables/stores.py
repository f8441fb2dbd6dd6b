"""Gives SQLite and PostgreSQL one interface, for a store of Janus and for a plain table."""

import sqlite3
import time
from contextlib import closing
from pathlib import Path

from servers import cpu_seconds, serial_numbers

# channels.jan makes the same entries.
ENTRY_BYTES = 150
FIXED_BYTES = 26
FIRST_TIME = 1_800_000_000_000
FIRST_TEXT = 1_000_000_000
TEXT = "x" * (ENTRY_BYTES - 16)  # the text of an append; the author and the time take the rest

PLAIN_TABLE = """CREATE TABLE lines (
    channel bigint, id bigint, author text, text text, at bigint, PRIMARY KEY (channel, id))"""
PLAIN_DIGEST = (
    f"SELECT count(*), sum(id + at - {FIRST_TIME} + length(author) + length(text)) FROM lines"
)


def digest_of(count, entry_bytes=ENTRY_BYTES):
    """Returns what /digest reports for a channel with this many entries."""
    return f"{count}|{count * (count + 1) + count * (entry_bytes - 8)}"


def fill_plain_table(store, count):
    store.sql(PLAIN_TABLE)
    store.sql(
        "WITH RECURSIVE ids (id) AS"
        f" (VALUES (1) UNION ALL SELECT id + 1 FROM ids WHERE id < {count})"
        f" INSERT INTO lines SELECT 1, id, 'somebody', ({FIRST_TEXT} + id) ||"
        f" '{'x' * (ENTRY_BYTES - FIXED_BYTES)}', {FIRST_TIME} + id FROM ids"
    )


class SqliteStore:
    title = "SQLite"

    def __init__(self):
        self.url = f"store_{next(serial_numbers)}.db"

    def sql(self, statement):
        with closing(sqlite3.connect(self.url, timeout=60, isolation_level=None)) as connection:
            if statement == PLAIN_TABLE:
                connection.execute("PRAGMA journal_mode = WAL")
            return "|".join(map(str, connection.execute(statement).fetchone() or []))

    def files(self):
        return list(Path().glob(self.url + "*"))

    def size(self):
        return sum(file.stat().st_size for file in self.files())

    def cpu_seconds(self, service):
        return cpu_seconds(service.nodes[0].pid)

    def cpu_seconds_of(self, statement):
        before = time.process_time()
        self.sql(statement)
        return time.process_time() - before

    def remove(self):
        for file in self.files():
            file.unlink()


class PostgresqlStore:
    title = "PostgreSQL"

    def __init__(self, postgresql):
        self._postgresql = postgresql
        database = postgresql.new_database()
        self.url = database.url
        self.sql = database.sql

    def files(self):
        number = self.sql("SELECT oid FROM pg_database WHERE datname = current_database()")
        return list((self._postgresql.server.data / "base" / number).iterdir())

    def size(self):
        tables = "pg_class WHERE relkind = 'r' AND relnamespace = 'public'::regnamespace"
        return int(self.sql("SELECT sum(pg_total_relation_size(oid)) FROM " + tables))

    def cpu_seconds(self, service):
        return self._postgresql.usage(service).cpu_seconds

    def cpu_seconds_of(self, statement):
        backend = int(self.sql("SELECT pg_backend_pid()"))
        before = cpu_seconds(backend) + self.cpu_seconds(None)
        self.sql(statement)
        return cpu_seconds(backend) + self.cpu_seconds(None) - before

    def remove(self):
        self.sql("SET client_min_messages = warning; DROP SCHEMA public CASCADE")
