"""Adds `@unique` to a store that has duplicates, with a rolling upgrade and a rollback."""

import json
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import urlencode

from nodes import ANY_PORT, Node, configure, fetch
from postgresql import Server
from processes import Skip, run, wait_until
from processes import expect, expect_equal, expect_output

PLAIN, OLD, NEW = (Path(folder, "users.jan") for folder in ("plain", "old", "new"))
VERIFY = ["janusc", "state", "verify"]


class App(Node):
    def __init__(self, name, version):
        in_cluster = ["--cluster=users", "--listen", ANY_PORT]
        super().__init__(name, "janusc", "run", version, "--", *in_cluster)
        self.url = "http://127.0.0.1:" + self.await_log(r"serving on (\d+)")
        self.await_up()

    def get(self, path, **parameters):
        return json.loads(fetch(f"{self.url}/{path}?{urlencode(parameters)}"))

    def rename(self, user, name):
        return self.get("rename", user=user, name=name)


def save_versions():
    new = Path(__file__).with_name("unique_values.jan").read_text()
    for path, annotation in (PLAIN, "@column"), (OLD, "@index"), (NEW, "@unique"):
        path.parent.mkdir()
        text = new.replace("@unique var", annotation + " var")
        if path == PLAIN:
            text = text.replace("User.count_by_name(name)?", "0").replace("@atomic", "")
        path.write_text(text)


def check_schema_diff():
    diff = ["janusc", "schema", "diff"]
    expect_output("error: users.User.name: is unique, but old nodes", *diff, PLAIN, NEW, code=1)
    expect_output("note: users.User.name: becomes unique", *diff, OLD, NEW)
    expect_output("note: users.User.name: moves into an index", *diff, PLAIN, OLD)
    expect("NULL" not in run(*diff, OLD, PLAIN), "a column that leaves its index is reported")
    expect("atomic" not in run(*diff, PLAIN, OLD), "a new atomic arm is reported")
    expect("team" not in run(*diff, OLD, NEW), "an unchanged index is reported")


def set_name(user, name):
    return ["janusc", "state", "set", "users.User", "red", user, "name", f'"{name}"']


def check_duplicates(store):
    old = App("old", OLD)
    for user, name in enumerate(["ann", "ann", "bob", "x" * 300]):
        expect_equal(old.rename(user, name), "done")
    for user in 1, 2, 2:
        old.get("visit", user=user)
    expect_equal(old.get("visitors"), "[2, 1] of 4")
    expect_equal(old.get("count", name="ann"), "2")
    expect_equal(old.get("count", name="x" * 300), "InvalidQuery")
    old.drain()
    rehearsal = ["janusc", "test", "--upgrade-from", "old", "--seeds", 1, NEW, "--store", store]
    expect_output("have the same `name`, which must be unique", *rehearsal, code=1)

    new = App("new", NEW)
    new.await_log("change or erase the grains that share a value")
    expect_equal(new.rename(5, "cy"), "NotReady")
    # If each of these held the grain for three seconds, the last ones would time out.
    with ThreadPoolExecutor(4) as pool:
        expect_equal(list(pool.map(new.rename, [5] * 4, "defg")), ["NotReady"] * 4)
    expect_equal(new.get("visit", user=0), "done")
    expect_output("has the same `name` as", *VERIFY, code=1)
    run(*set_name(1, "anna"))
    expect_output("0 damaged", *VERIFY)
    new.drain()


def check_upgrade_and_rollback(valid_indexes, all_indexes):
    """The oldest member maintains the schema, so that task passes through both versions.

    Members change the schema in the background. An index that PostgreSQL is dropping is no longer
    valid but still refuses duplicates, so a drop has ended only when the index is gone.
    """
    # The index must exist first, because only its drop shows that node a has checked the schema.
    new = App("building", NEW)
    wait_until(valid_indexes, "the index is built, now that the duplicate is gone")
    new.drain()
    a, b = App("a", OLD), App("b", OLD)
    wait_until(lambda: not all_indexes(), "the old nodes have dropped the index")
    c = App("c", NEW)
    wait_until(valid_indexes, "the first new node has built the index")
    built = valid_indexes()
    a.drain()
    # Some of these grains live on each node.
    outcomes = {c.rename(user, "bob") for user in range(10, 30)}
    expect_equal(outcomes, {"UniqueViolation", "StorageFailed"})
    b.drain()
    expect_equal(c.rename(5, "cy"), "done")
    expect_equal(c.rename(6, "cy"), "UniqueViolation")
    expect_equal(c.rename(6, "y" * 253), "InvalidValue")

    d = App("d", OLD)
    expect_equal(d.rename(7, "di"), "done")
    expect_equal(valid_indexes(), built)
    c.drain()
    wait_until(lambda: not all_indexes(), "the old version has dropped the index")
    expect_equal(d.get("count", name="bob"), "1")
    expect_equal(d.rename(8, "cy"), "done")
    expect_equal(d.get("rename", user=8), "done")
    d.drain()


def check_restored_duplicate():
    new = App("restoring", NEW)
    wait_until(lambda: new.rename(9, "eve") == "done", "the index is built again")
    Path("store.dump").write_text(run("janusc", "state", "dump") + "\n")
    run("janusc", "state", "rm", "users.User", "red", 5)
    expect_equal(new.rename(8, "cy"), "done")
    expect_output("1 restored", "janusc", "state", "restore", "store.dump")
    new.await_log("another grain has its unique value")
    expect_output("has the same `name` as", *VERIFY, code=1)
    run(*set_name(5, "eva"))
    wait_until(lambda: new.get("count", name="eva") != "NotReady", "the changed row is filled")
    expect_equal(new.get("count", name="eva"), "1")
    new.drain()


def check_store(store, shell, index_query, is_valid):
    configure(store=store)
    check_duplicates(store)
    check_upgrade_and_rollback(lambda: run(*shell, input=f"{index_query} AND {is_valid}"),
                               lambda: run(*shell, input=index_query))
    check_restored_duplicate()


if not shutil.which("sqlite3"):
    raise Skip("sqlite3 is not installed")
save_versions()
check_schema_diff()
sqlite = ["sqlite3", "-bail", "-cmd", ".timeout 10000", "users.db"]
indexes = "SELECT name FROM sqlite_master WHERE name GLOB 'janus_*_u'"
check_store("users.db", sqlite, indexes, "true")
server = Server().create().start()
indexes = "SELECT indexrelid FROM pg_index WHERE indexrelid::regclass::text ~ '_u$'"
check_store(server.url(), server.psql(), indexes, "indisvalid")
