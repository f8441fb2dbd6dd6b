"""Reads the saved stores and dumps of every release, and compares new ones with the latest.

With JANUS_BLESS=1 it first replaces the latest; see docs/internals/formats.md.
"""

import os
import re
from pathlib import Path

from bank import FOLDER, Store, build, expect_report
from processes import attempt, expect, expect_equal, expect_output, run
from saved_stores import (HIDDEN, MEMBER, PAST, deterministic_parts, dump, fill, kept_fields,
                          sql_of, tag_of, with_newer_fields)

SAVED = sorted((FOLDER / "fixtures").iterdir(), key=lambda folder: int(folder.name))
ENGINES = "sqlite", "postgresql"
BOOKS = "[homer -750 Iliad 600 false; homer -700 Odyssey 500 false; poe 1845 The Raven 8 true; ]"


def has_tables(folder):
    return int(folder.name) >= 2


def finish_all_work(store, folder):
    """Requires that each kind of row in the store still means the same."""
    pending = run("janusc", "state", "outbox", "ls")
    expect_equal(len(set(re.findall(r"Account \[(\d+)\] \d+: LedgerMsg.Credit", pending))), 10)
    [found] = re.findall(r"(?m)^(\w+): the reminder 'poison'",
                         run("janusc", "state", "quarantine", "ls"))
    run("janusc", "state", "quarantine", "drop", found)
    store.finish_work(program, *MEMBER)
    if folder.name == "0":  # that release had no unique values
        run(program, *MEMBER, "card")
    # The session has ended with the member that had its only copy.
    expect_equal(run(program, *MEMBER, "finish"), "too_small, 110, 220, session 1")
    expect_report(program, *MEMBER, "first", "second", paid=20, reminded=10, notes=24)
    expect_equal(store.count("payments = 2", "accounts"), 10)
    expect_output("0 0 1 1 *", "janusc", "state", "get", "bank.Alarm", "calendar")
    expect_output("returned with refused", "janusc", "state", "dead", "ls")
    expect_output("0 unverified, 0 damaged", "janusc", "state", "verify")
    if has_tables(folder):
        expect_equal(run(shelf, *MEMBER), BOOKS)


def write_store(engine):
    """Returns the deterministic parts of a store that this build has written."""
    store = Store(engine, f"written-{engine}", clock=PAST)
    expect_equal(run(shelf, "fill", env=PAST), BOOKS)
    fill(store, program)
    if "JANUS_BLESS" in os.environ:
        (SAVED[-1] / f"{engine}.sql").write_text(sql_of(store))
        (SAVED[-1] / f"{engine}.dump").write_text(dump())
    parts = deterministic_parts(store)
    expect_equal({*HIDDEN, "@schema", "@session", "@quarantine", "@entries"} - parts, set())
    return parts


def check_saved_store(folder, engine, written):
    store = Store(engine, f"saved-{engine}-{folder.name}")
    expect_output("store", "janusc", "state", "ls", code=2)
    store.execute((folder / f"{engine}.sql").read_text())
    untouched = store.contents()
    for command in "ls", "get bank.Account 1", "dump", "verify", "dead ls", "quarantine ls":
        run("janusc", "state", *command.split())
    status = attempt("janusc", "cluster", "status")
    expect(f"{engine}-writer" in status.stdout + status.stderr, "the member is not listed")
    expect(store.contents() == untouched, "a command that only reads has changed the store")
    if folder == SAVED[-1]:
        expect(dump() == (folder / f"{engine}.dump").read_text(), "the format of dumps has changed")
        differences = "\n".join(sorted(written ^ deterministic_parts(store)))
        expect(not differences, f"only the saved or only the new store has:\n{differences}")
    # SQLite keeps the snapshot in a piece too.
    change_log, snapshots = ("janus_changes", 0) if store.server else ("pieces", 1)
    expect(store.count("true", change_log) > snapshots, "the fixture has no change log")
    expect_equal(store.count("type = 'bank.Account' AND bytes IS NULL"), 1)
    expect_equal(store.count("type = 'bank.Visit' AND next_reminder > 0"), 1)
    finish_all_work(store, folder)


def check_saved_dump(path, engine):
    """Restores the dump as it would be after a rollback, and writes its rows again."""
    store = Store(engine, f"restored-{engine}-{path.parent.name}")
    newer = with_newer_fields(path.read_text())
    Path("newer.dump").write_text(newer)
    run("janusc", "state", "restore", "newer.dump")
    run("janusc", "state", "set", "bank.Loan", "2", "is_approved", "false")
    finish_all_work(store, path.parent)
    # These records end with the work that they describe. A program writes its own row anew.
    lasting = {(type_name, key, tag) for type_name, key, tag in kept_fields(newer)
               if type_name not in ("@session", "@program") and tag != tag_of("@posts")}
    expect_equal({type_name for type_name, _, _ in lasting},
                 {"@quarantine", "bank.Account", "bank.Loan", "bank.Purchase"})
    expect_equal(lasting - kept_fields(dump()), set())


def check_copy_through_sql(folder):
    """`sqlite3 .dump` leaves out the pragmas that identify a store."""
    store = Store("sqlite", f"dumped-{folder.name}")
    store.execute(re.sub(r"(?m)^PRAGMA .*", "", (folder / "sqlite.sql").read_text()))
    expect_output("0 damaged", "janusc", "state", "verify")
    finish_all_work(store, folder)
    number = 9 if has_tables(folder) else 8
    expect_equal(store.count(f"user_version = {number}", "pragma_user_version"), 1)


program, shelf = build(), build(FOLDER / "shelf.jan")
written_parts = {engine: write_store(engine) for engine in ENGINES}
for saved in SAVED:
    for engine, other in zip(ENGINES, reversed(ENGINES)):
        check_saved_store(saved, engine, written_parts[engine])
        check_saved_dump(saved / f"{other}.dump", engine)
    check_copy_through_sql(saved)
Store("sqlite", "mill").execute("CREATE TABLE grains (type, key); CREATE TABLE processes (number)")
expect_output("another program", "janusc", "state", "ls", code=2)
