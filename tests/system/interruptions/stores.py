"""Provides the stores and the helpers that the tests of this folder share."""

import json
import shutil
import sqlite3
from contextlib import suppress
from pathlib import Path

from nodes import configure
from postgresql import Server
from processes import SKIPPED, Skip, attempt, run, wait_until
from sqlite_store import on_grains

KILLED = 137  # the exit code of interrupt.cpp after SIGKILL
SHOP = "interrupted_shop"
STATE = "janusc", "state"
UNFINISHED = "its restore is unfinished"
COUNT_CARTS = "SELECT count(*) FROM grains WHERE type = 'shop.Cart' AND bytes IS NOT NULL"
COUNT_CANDIDATES = "SELECT count(*) FROM grains WHERE type = 'shop.Cart'"
COUNT_CANDIDATES += " AND (purge_at > 0 OR indexed_fields = '{}')"
# Returns a number that each writing transaction raises, or nothing while the store has a session.
IDLE_AT = """SELECT pg_snapshot_xmax(pg_current_snapshot())
    WHERE NOT EXISTS (SELECT FROM pg_stat_activity WHERE datname = 'store')"""


def interrupted(mode, number, *command, **options):
    """Runs a command under interrupt.cpp, and returns its `CompletedProcess` and its writes."""
    done = attempt("interrupt", mode, number, *command, **options)
    if done.returncode == SKIPPED:
        raise Skip(f"system calls cannot be intercepted: {done.stderr}")
    return done, Path("writes.txt").read_text().splitlines()


def to_file(path, *command):
    """Returns a command that redirects the standard output of another to a file."""
    return "sh", "-c", f'exec "$@" > {path}', "sh", *command


def grains_in(dump):
    rows = [json.loads(line) for line in dump.splitlines()[:-1]]
    return [(row["type"], row["key"], row["state"]) for row in rows if row["type"][0] != "@"]


class Sqlite:
    """Makes JANUS_STORE name a store that can be saved and set back."""

    def __init__(self):
        Path("empty").mkdir()
        configure(store="store/shop.db")

    def save(self, name):
        shutil.copytree("store", name)

    def load(self, name):
        shutil.rmtree("store", ignore_errors=True)
        shutil.copytree(name, "store")

    def count_carts(self, query=COUNT_CARTS):
        """Reads the tables themselves, because the commands may refuse the store."""
        with suppress(sqlite3.OperationalError):  # the store has no tables yet
            return on_grains("store/shop.db", query)
        return 0

    def is_untouched(self):
        """Returns True only if nothing has been written since `load`. Call `settle` first."""
        return False

    def settle(self):
        """Waits until the store has noticed that its processes have ended."""


class Postgresql:
    """Works like `Sqlite`."""

    def __init__(self):
        self.server = Server().create()
        with open(self.server.data / "postgresql.conf", "a") as settings:
            settings.write("fsync = off\nautovacuum = off\n")
        self.server.start().sql("CREATE DATABASE empty")
        configure(store=self.server.url("store"))
        self._loaded = self._loaded_at = self._settled_at = None

    def save(self, name):
        self.settle()
        self.server.sql(f"CREATE DATABASE {name} TEMPLATE store")

    def load(self, name):
        if name != self._loaded or self.server.sql(IDLE_AT) != self._loaded_at:
            script = f"""DROP DATABASE IF EXISTS store WITH (FORCE);
                CREATE DATABASE store TEMPLATE {name} STRATEGY FILE_COPY; {IDLE_AT}"""
            self._loaded, self._loaded_at = name, run(*self.server.psql(), input=script)

    def is_untouched(self):
        return self._settled_at == self._loaded_at

    def count_carts(self, query=COUNT_CARTS):
        query = query.replace("grains", "janus_grains")
        return int(attempt(*self.server.psql("store"), input=query).stdout or 0)

    def settle(self):
        def has_settled():
            self._settled_at = self.server.sql(IDLE_AT)
            return self._settled_at

        wait_until(has_settled, "the sessions have ended", interval=0.01)


ENGINES = {"sqlite": Sqlite, "postgresql": Postgresql}
