"""Checks that what is erased leaves real stores, and that queries omit expired grains.

The arguments name the parts to run: `sqlite`, `postgresql`, and ENGINE=COUNT. The last one, such
as `sqlite=1000000`, lets that many grains expire, and checks the size of the store.
"""

import sqlite3
import sys
import time
from contextlib import closing
from pathlib import Path

from nodes import ANY_PORT, Node, configure, join
from postgresql import Server
from processes import attempt, expect, expect_equal, expect_output, run, wait_until
from sqlite_store import metadata_checksum, on_grains, set_times

SOURCE = Path(__file__).with_name("purge.jan")
SHORT_PERIOD = {"JANUS_PURGE_AFTER": "1s"}


class Store:
    """A new store, which later commands use."""

    def __init__(self, engine, name):
        self.file = Path(f"{name}.db")
        self.server = Server(name).create().start() if engine == "postgresql" else None
        configure(store=self.server.url() if self.server else str(self.file))

    def sql(self, statement):
        if self.server:
            return self.server.sql(statement.replace(" grains", " janus_grains"))
        if " grains" in statement:
            return on_grains(self.file, statement)
        with closing(sqlite3.connect(self.file, timeout=60, isolation_level=None)) as database:
            return (database.execute(statement).fetchone() or [None])[0]

    def set_due_after(self, delay, condition):
        if not self.server:
            return set_times(self.file, "stored_at", f"stored_at + {delay}", condition)
        columns = "type, encode(key, 'hex'), etag, revision, stored_at, next_reminder"
        for row in self.sql(f"SELECT {columns} FROM grains WHERE {condition}").splitlines():
            name, key, *numbers = row.split("|")
            etag, revision, stored_at, due = map(int, numbers)
            kept = name, bytes.fromhex(key), 1, etag, revision, stored_at
            change = metadata_checksum(*kept, due) ^ metadata_checksum(*kept, stored_at + delay)
            self.sql(f"UPDATE grains SET next_reminder = {stored_at + delay}, checksum ="
                     f" checksum # {change} WHERE type = '{name}' AND key = '\\x{key}'")

    def count(self, condition):
        return int(self.sql(f"SELECT count(*) FROM grains WHERE {condition}"))

    def count_replies(self):
        if self.server:
            return self.count("position('ann@example.com' IN bytes) > 0")
        return self.count("instr(bytes, CAST('ann@example.com' AS BLOB))")

    def await_rows(self, name, count, **options):
        condition = f"type = 'purge.{name}'"
        wait_until(lambda: self.count(condition) == count, f"{name} has {count} rows", **options)

    def used_kib(self):
        if self.server:
            self.sql("VACUUM FULL grains")
            size = "SELECT sum(pg_total_relation_size(name::regclass)) FROM janus_types"
            return int(self.sql(size)) // 1024
        pages = self.sql("PRAGMA page_count") - self.sql("PRAGMA freelist_count")
        return pages * self.sql("PRAGMA page_size") // 1024


def start_alone(*steps):
    return Node("alone", "./purge", *steps, "wait", env={"JANUS_NODE": None})


def check_queries(store):
    run("./purge", "300", "remind")
    expired_at = int(store.sql("SELECT max(stored_at) FROM grains WHERE etag > 0")) / 1000 + 1.2
    wait_until(lambda: time.time() > expired_at, "the visits have expired")
    # The rows with a reminder look overdue too, as they would after a long downtime.
    store.set_due_after(1001, "next_reminder > stored_at + 60000")
    expect_output("[5000, 5001] 1 3", "./purge", "query")


def check_default_period(store):
    """Replies and plain remains need no short period."""
    node = start_alone("300", "users")
    node.await_log("^waiting")
    written = store.sql("SELECT min(stored_at) FROM grains WHERE type = 'purge.User'"
                        " AND revision > 0")
    store.await_rows("Visit", 3)
    store.await_rows("User", 4)
    wait_until(lambda: store.count_replies() == 0, "the replies are gone")
    expect(store.count(f"stored_at = {written}") > 0, "the removal of a reply counts as use")
    node.drain()
    expect_equal(node.logged("activated [123]"), [f"activated {number}" for number in (1, 2, 3)])


def check_cluster(store):
    """The second payments come from senders whose clocks have started again."""
    store.sql("UPDATE grains SET purge_at = 0")  # the default period has postponed the remains
    options = ["./purge", "--cluster=shop", "--listen", ANY_PORT]
    first = join("a", *options, "--serve", env=SHORT_PERIOD)
    for _ in range(2):
        second = join("b", *options, "pay", "50", "wait", env=SHORT_PERIOD)
        second.await_log("^waiting")
        store.await_rows("Visit", 3)
        second.drain()
    store.await_rows("User", 3)
    first.drain()
    expect_output("total 40", "./purge", "total")
    expect_output("Refuse", "janusc", "state", "dead", "ls")


def check_removal_by_tool(store):
    run("./purge", "users")
    for number in "123":
        attempt("janusc", "state", "rm", "purge.User", number)  # the purge may have been faster
    expect_equal(store.count_replies(), 0)


def check_churn(engine, count):
    store = Store(engine, "churn")
    start = time.monotonic()
    node = start_alone("remind", str(count))
    limits = {"seconds": 120 + count / 200, "interval": 1}
    wait_until(lambda: node.logged("^waiting") or not node.is_running(), "all are made", **limits)
    store.await_rows("Visit", 3, **limits)
    node.drain()
    size = store.used_kib()
    print(f"{engine}: after {count} grains and {time.monotonic() - start:.0f} s, "
          f"{store.count('true')} rows use {size} KiB")
    expect(size < 1024, "the size of the store does not follow the living grains")


run("janusc", "build", SOURCE, "-o", "purge")
parts = sys.argv[1:]
for part in parts:
    if "=" in part:
        check_churn(part.split("=")[0], int(part.split("=")[1]))
    else:
        new_store = Store(part, part)
        for check in (check_queries, check_default_period, check_cluster, check_removal_by_tool):
            check(new_store)
