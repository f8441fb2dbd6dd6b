"""Continues the work in stores that were saved in the present format; see write_fixtures.py."""

import re

from bank import Store, build, expect_report
from processes import attempt, expect, expect_equal, expect_output, run

program = build()
for engine, change_log in ("sqlite", "pieces"), ("postgresql", "janus_changes"):
    store = Store(engine)
    expect_output("store", "janusc", "state", "ls", code=2)
    store.execute(store.fixture.read_text())
    untouched = store.contents()
    for command in "ls", "get bank.Account 1", "dump", "verify", "dead ls", "quarantine ls":
        run("janusc", "state", *command.split())
    attempt("janusc", "cluster", "status")
    expect(store.contents() == untouched, "a command that only reads has changed the store")
    snapshots = 0 if store.server else 1  # SQLite keeps the snapshot in a piece too
    expect(store.count("true", change_log) > snapshots, "the fixture has no change log")
    expect_equal(store.count("type = 'bank.Account' AND bytes IS NULL"), 1)
    expect_equal(store.count("type = 'bank.Visit' AND next_reminder > 0"), 1)
    pending = run("janusc", "state", "outbox", "ls")
    expect_equal(len(set(re.findall(r"Account \[(\d+)\] \d+: LedgerMsg.Credit", pending))), 10)

    store.finish_work(program)
    expect_report(program, "first", "second", paid=20, reminded=10, notes=24)
    expect_equal(store.count("payments = 2", "accounts"), 10)
    expect_output("returned with refused", "janusc", "state", "dead", "ls")
    expect_output("0 unverified, 0 damaged", "janusc", "state", "verify")

# `sqlite3 .dump` leaves out the pragmas that identify a store.
store = Store("sqlite", "dumped")
store.execute(re.sub(r"(?m)^PRAGMA .*", "", store.fixture.read_text()))
expect_output("0 damaged", "janusc", "state", "verify")
store.finish_work(program)
expect_report(program, paid=20, reminded=10, notes=24)
expect_equal(store.count("user_version = 7", "pragma_user_version"), 1)
Store("sqlite", "mill").execute("CREATE TABLE grains (type, key); CREATE TABLE processes (number)")
expect_output("another program", "janusc", "state", "ls", code=2)
