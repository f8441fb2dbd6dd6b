"""Checks that what a program deletes leaves every table of its store.

The program marks each value that it deletes with `gone-`, and some that it keeps with `kept-`. The
argument is the engine, `sqlite` or `postgresql`.
"""

import re
import sqlite3
import sys
from contextlib import closing
from pathlib import Path

from nodes import ANY_PORT, Node, configure, join
from postgresql import Server
from processes import Failure, expect, expect_equal, run, wait_until

KEPT = {"kept-body", "kept-comment", "kept-title", "kept-input", "kept-saved"}


class Store:
    """A new store, which later commands use."""

    def __init__(self, name):
        self.file = f"{name}.db"
        self.server = Server(name).create().start() if sys.argv[1] == "postgresql" else None
        configure(store=self.server.url() if self.server else self.file)

    def contents(self):
        if self.server:
            tables = "SELECT tablename FROM pg_tables WHERE schemaname = current_schema()"
            names = self.server.sql(tables).split()
            text = self.server.sql(";".join(f"SELECT t::text FROM {name} t" for name in names))
        else:
            with closing(sqlite3.connect(self.file, timeout=60, isolation_level=None)) as database:
                database.execute("BEGIN")
                text = "\n".join(database.iterdump())
        blobs = re.findall(r"(?:\\x|X')((?:[0-9a-fA-F]{2})+)", text)
        return " ".join([text, *(bytes.fromhex(blob).decode("latin-1") for blob in blobs)])

    def marks(self, prefix):
        """Returns the first two words of each mark. The next byte may look like a letter."""
        words = "active|inactive|busy|hibernating|killed|migrated|again|reminder|post|request|key"
        words += "|variable|step|saved|unsaved|body|comment|title|input"
        return set(re.findall(f"{prefix}-(?:{words}|)", self.contents()))

    def count_tool_requests(self):
        query = "SELECT count(*) FROM {} WHERE type = '@handover'"
        if self.server:
            return int(self.server.sql(query.format("janus_grains")))
        with closing(sqlite3.connect(self.file, timeout=60)) as database:
            return database.execute(query.format("grains")).fetchone()[0]

    def await_deletions(self):
        try:
            wait_until(lambda: not self.marks("gone"), "", seconds=60, interval=0.5)
        except Failure:
            expect_equal(self.marks("gone"), set())


def start(*steps):
    return perform(Node("alone", "./program", env={"JANUS_NODE": None}, reads_input=True), *steps)


def perform(node, *steps):
    for step in steps:
        node.send(step)
        node.await_log(f"done: {step}$")
    return node


def check_search_and_restore():
    """The search finds what the purge has not removed yet, and a restore leaves the logs out."""
    store = Store("before")
    start("delete").crash()
    found = store.marks("gone")
    expect({"gone-active", "gone-inactive", "gone-step", "gone-saved"} <= found, f"only {found}")
    Path("dump").write_text(run("janusc", "state", "dump"))
    restored = Store("restored")
    run("janusc", "state", "restore", "dump")
    configure(purge_after="1s")
    node = start("count")
    restored.await_deletions()
    expect_equal(restored.marks("kept"), KEPT)
    node.crash()


def check_one_node(store):
    start("die").crash()
    node = start("delete", "hibernate")
    store.await_deletions()
    expect_equal(store.marks("kept"), KEPT)
    perform(node, "again")
    store.await_deletions()
    node.crash()
    node = start("count")
    expect(node.logged("^3 3 2 3 2 3 3 done"), "a state has changed")
    run("janusc", "state", "set", "Article", 1, "subtitle", '""')
    wait_until(lambda: store.count_tool_requests() == 0, "the request with the key is purged")
    node.crash()


def check_migration(store):
    options = ["./program", "--cluster=shop", "--listen", ANY_PORT]
    first = join("a", *options, reads_input=True)
    second = perform(join("b", *options, reads_input=True), "leave")
    second.drain()
    store.await_deletions()
    first.drain()
    run("janusc", "state", "verify")


run("janusc", "build", Path(__file__).with_name("deleted_values.jan"), "-o", "program")
check_search_and_restore()
new_store = Store("store")
check_one_node(new_store)
check_migration(new_store)
