"""Builds versions of bank.jan, and inspects their stores."""

import re
import sqlite3
import time
from contextlib import closing
from pathlib import Path

from nodes import Node, configure
from postgresql import Server, find_programs
from processes import expect, expect_equal, run, wait_until
from sqlite_store import on_grains

FOLDER = Path(__file__).parent


class Store:
    """A new store, which later commands use."""

    def __init__(self, engine, name=None, clock=None):
        """`clock` is a result of `shifted_clock` for the server."""
        self.engine = engine
        self.file = f"{name or engine}.db"
        self.server = Server(name or engine).create() if engine == "postgresql" else None
        if self.server:
            self.server.start(f"{key}={value}" for key, value in (clock or {}).items())
        configure(store=self.server.url() if self.server else self.file)

    def connect(self):
        return closing(sqlite3.connect(self.file, timeout=60, isolation_level=None))

    def execute(self, script):
        if self.server:
            run(*self.server.psql(), input=script.replace(" grains", " janus_grains"))
        else:
            with self.connect() as database:
                database.executescript(script)

    def count(self, condition, table="grains"):
        query = f"SELECT count(*) FROM {table} WHERE {condition}"
        if self.server:
            return int(self.server.sql(query.replace(" grains", " janus_grains")))
        return on_grains(self.file, query)

    def contents(self):
        if not self.server:
            return Path(self.file).read_bytes(), Path(self.file + "-wal").exists()
        dump = run(find_programs() / "pg_dump", self.server.url())
        return re.sub(r"\\(un)?restrict .*", "", dump)  # these lines have a random key

    def await_no_work(self):
        soon = int(time.time() + 600) * 1000
        wait_until(lambda: self.count(f"next_reminder BETWEEN 1 AND {soon}") == 0, "no row is due")

    def finish_work(self, *command):
        """Runs a version that sends no message, until it has done all pending work."""
        node = start(*command)
        self.await_no_work()
        node.drain()
        expect_equal(run("janusc", "state", "outbox", "ls"), "")
        return node


def write_version(name, *replacements):
    """Each replacement is a regular expression and its new text. Returns the source file."""
    text = (FOLDER / "bank.jan").read_text()
    for pattern, new in replacements:
        text, count = re.subn(pattern, new, text)
        expect(count > 0, f"bank.jan has no {pattern}")
    Path(name).mkdir()
    Path(name, "bank.jan").write_text(text)
    return f"{name}/bank.jan"


def build(source=FOLDER / "bank.jan"):
    return run("janusc", "run", "--no-run", source)


def start(*command):
    node = Node("program", *command, "wait", env={"JANUS_NODE": None})
    node.await_log("waiting")
    return node


def expect_report(*command, paid, accounts=10, reminded=0, notes=0, visits=0):
    expect_equal(
        run(*command, "report"),
        f"{accounts} accounts, {paid} indexed, {reminded} reminded, {notes} notes, {paid} paid, "
        f"{paid} credited, {visits} visits",
    )
