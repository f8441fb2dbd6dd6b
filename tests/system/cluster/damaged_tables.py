"""Empties, drops or replaces each table of a PostgreSQL store, with its node stopped and running.

The outcome must be the right data or a refusal that says what to do. With the argument `sample`,
only a few combinations run. `./dev test citus` runs `check_tables` on Citus.
"""

import contextlib
import itertools
import sys

from nodes import ANY_PORT, configure
from postgresql import Server
from processes import Process, expect, run

SHOP = ["shop", "--cluster", "shop", "--listen", ANY_PORT]
LARGE = "x" * 8000  # makes later writes append to the change log
TABLES = """SELECT relname FROM pg_class WHERE relnamespace = current_schema()::regnamespace
    AND relkind IN ('r', 'p') AND relname !~ '_[0-9]{6}$' ORDER BY 1"""
REFUSAL = r"[Rr]estore (?:the store|that table|all tables)|was replaced or set back"
SAMPLE = {
    ("janus_grains", "emptied", False),
    ("janus_grains", "older", True),
    ("janus_changes", "older", False),
    ("janus_format", "dropped", False),
    ("janus_members", "emptied", False),
}


class PlainStore:
    """A new schema of a server."""

    _numbers = itertools.count()

    def __init__(self, server):
        self._server = server
        self._name = f"store_{next(self._numbers)}"
        server.sql(f"CREATE SCHEMA {self._name}")

    def url(self):
        return f"{self._server.url()}&options=-csearch_path%3D{self._name}"

    def psql(self):
        return [*self._server.psql()[:-1], self.url()]


def sql(store, script):
    return run(*store.psql(), input=script + "\n")


def fill(store, item):
    configure(store=store.url())
    run(*SHOP, input=f"add ann {LARGE}\nadd ann {item}\n")
    return store


def rows_of(store, table):
    return sql(store, f"COPY (SELECT * FROM {table}) TO STDOUT (FORMAT csv);")


def try_add(shop, items, item):
    """Returns whether the write was acknowledged. Otherwise the node has said what to do."""
    with contextlib.suppress(BrokenPipeError):
        shop.send(f"add ann {item}")
    shop.await_log(f"ann has .*{item}|{REFUSAL}")
    if not shop.logged(f"ann has .*{item}"):
        return False
    items.append(item)
    expect(shop.logged("ann has " + ", ".join(items)), "a grain has lost writes")
    return True


def check(new_store, table, damage, is_running, foreign):
    store = fill(new_store(), "apples")
    copy = rows_of(store if damage == "older" else foreign, table)
    items = [LARGE, "apples"]
    shop = Process(SHOP, "first.log", reads_input=True)
    expect(try_add(shop, items, "figs"), "an intact store was refused")
    if not is_running:
        shop.signal(15)
        shop.wait()
    script = f"DROP TABLE {table} CASCADE;" if damage == "dropped" else f"DELETE FROM {table};"
    if damage in ("older", "foreign") and copy:
        # The trigger would create the partitions again.
        if table == "janus_types":
            script += "ALTER TABLE janus_types DISABLE TRIGGER janus_create_type_table;"
        script += f"\nCOPY {table} FROM STDIN (FORMAT csv);\n{copy}\n\\.\n"
    sql(store, f"BEGIN; {script} COMMIT;")
    if is_running:
        if table in ("janus_members", "janus_heartbeats"):
            shop.await_log(r"(?s)is up at.*(is up at|reachable again)")
        try_add(shop, items, "limes")
        if shop.is_running():
            shop.signal(15)
        shop.wait()
    shop = Process(SHOP, "second.log", reads_input=True)
    outcome = "right data" if try_add(shop, items, "pears") else "refused"
    shop.kill()
    print(f"  {table} {damage}, {'running' if is_running else 'stopped'}: {outcome}", flush=True)


def check_tables(new_store, is_wanted=lambda case: True):
    foreign = fill(new_store(), "plums")
    damages = "emptied", "dropped", "older", "foreign"
    for case in itertools.product(sql(foreign, TABLES).split(), damages, (False, True)):
        if is_wanted(case):
            check(new_store, *case, foreign)


def main():
    server = Server().create()
    (server.data / "postgresql.auto.conf").write_text("fsync = off\n")
    server.start()
    check_tables(lambda: PlainStore(server), lambda case: "all" in sys.argv or case in SAMPLE)


if __name__ == "__main__":
    main()
