"""Renames the sender and the receiver of pending posts, rolls back, and rolls forward again.

The arguments name the parts to run: `sqlite`, `postgresql`, `interrupted`, `together`, `fixture`,
`restore`, `earlier`.
"""

import json
import sys
import time
from pathlib import Path

from bank import FOLDER, Store, build, expect_report, start, write_version
from nodes import ANY_PORT, join
from processes import expect_equal, expect_output, run, wait_until

MEMBER = ["--cluster=bank", "--listen", ANY_PORT]


def check_alternation(store, *options):
    """Each version finishes the work of the other, and recognises all earlier keys."""
    keys = []
    for writer, reader, former in (old, new, "Account"), (new, old, "Wallet"):
        keys.append(f"key of {former}")
        run(writer, *options, "closed", "remind", "open", keys[-1])
        node = store.finish_work(reader, *options)
        expect_equal(node.logged("warning.*does not know"), [])
        done = 10 * len(keys)
        totals = {"accounts": 11, "paid": done, "reminded": done, "notes": len(keys)}
        expect_report(reader, *options, *keys, **totals)
        expect_equal(store.count(f"type = 'bank.{former}' AND bytes IS NOT NULL"), 0)
    run(new, *options, "forget")
    expect_report(old, *options, paid=20, reminded=20)
    expect_report(old, *options, "open", accounts=11, paid=20, reminded=20, notes=1)


def check_interrupted_moves(store):
    """Both rows have the same state after a crash between the two writes of a move."""
    paid = 0
    run(new, "report")
    for source, target, writer in ("Account", "Wallet", old), ("Wallet", "Account", new):
        for first, second in (old, new), (new, old):
            run(writer, "closed", f"key {paid}")
            store.execute(f"""
                CREATE TEMP TABLE copies AS SELECT * FROM grains WHERE type = 'bank.{source}';
                UPDATE copies SET type = 'bank.{target}';
                REPLACE INTO grains SELECT * FROM copies""")
            paid += 10
            store.finish_work(first)
            expect_report(second, paid=paid)


def check_together(store):
    """An old node that runs all the time learns the new name, and never forks a grain."""
    node = join("old", old, *MEMBER, "wait")
    newer = join("new", new, *MEMBER, "closed", "open", "wait")
    newer.await_log("waiting")
    expect_output("ActiveElsewhere", old, *MEMBER, "open", code=1)
    run(new, *MEMBER, "closed", "first")
    newer.crash()
    store.await_no_work()
    expect_report(old, *MEMBER, "first", accounts=11, paid=10, notes=1)
    node.drain()


def check_fixture(store):
    """These rows have no layouts. An earlier Janus has also left outdated rows after a rename."""
    store.execute(store.fixture.read_text())
    store.execute("CREATE TABLE outdated AS SELECT type, key, bytes, checksum, next_reminder,"
                  " stored_at, revision FROM grains WHERE type = 'bank.Account' AND bytes > x''")
    store.finish_work(new)
    store.execute("UPDATE grains SET (bytes, checksum, next_reminder, stored_at, revision) ="
                  " (o.bytes, o.checksum, o.next_reminder, o.stored_at, o.revision)"
                  " FROM outdated o WHERE (o.type, o.key) = (grains.type, grains.key)")
    store.finish_work(old)
    expect_report(new, "first", "second", paid=20, reminded=10, notes=24)
    node = start(old)
    wait_until(lambda: store.count("true", "accounts") == 10, "the view has the later name")
    node.drain()


def check_earlier_janus(store):
    """The tools stop a rename whose rollback would return to an earlier Janus."""
    store.execute(store.fixture.read_text())
    with store.connect() as database:
        schemas = database.execute("SELECT bytes FROM grains WHERE type = '@schema'")
        Path("earlier.json").write_text(json.dumps([json.loads(row[0]) for row in schemas]))
    compare = ["janusc", "schema", "diff", "earlier.json", renamed]
    expect_output("upgrade Janus first", *compare, code=1)
    untouched = store.contents()
    Path("deployed").mkdir()
    Path("deployed/bank.jan").write_text((FOLDER / "bank.jan").read_text())
    rehearse = ["janusc", "test", "--upgrade-from", "deployed", "--store", store.file, renamed]
    expect_output("bank.Account runs on an earlier Janus", *rehearse, code=1)
    expect_equal(store.contents() == untouched, True)

    # The purge keeps the retired rows, which make that Janus refuse the grains.
    store.finish_work(new)
    retired = "type = 'bank.Account' AND bytes IS NULL AND checksum = 1"
    store.execute(f"UPDATE grains SET stored_at = 1, purge_at = 1 WHERE {retired}")
    node = start(new)
    due = f"{retired} AND purge_at < {time.time() * 1000}"
    wait_until(lambda: store.count(due) == 0, "the purge has examined the rows")
    expect_equal(store.count(retired), 10)
    node.drain()


def save_dump(name):
    Path(name).write_text(run("janusc", "state", "dump") + "\n")


def expect_restored(count, *words):
    expect_equal(run("janusc", "state", "restore", *words).split()[0], str(count))


def check_restore(store):
    """A dump takes effect whichever names the dump, the command and the live row have."""
    for dumper, user, live in (old, new, "bank.Wallet"), (new, old, "bank.Account"):
        run(dumper, "forget", "open")
        save_dump("one note")
        for name in "bank.Account", "bank.Wallet":
            run(user, "open")
            expect_restored(0, "one note")
            expect_restored(1, "one note", name, 50)
            expect_report(user, accounts=1, paid=0, notes=1)
            if name != live:
                expect_output(f"is stored as {live}", "janusc", "state", "rm", name, 50, code=2)
        run("janusc", "state", "rm", live, 50)
        expect_restored(1, "one note")
        expect_report(user, accounts=1, paid=0, notes=1)

    # An earlier Janus has left an outdated row, which comes first in the dump.
    store.execute("CREATE TABLE outdated AS SELECT * FROM grains WHERE type = 'bank.Account'")
    run(new, "open")
    store.execute("REPLACE INTO grains SELECT * FROM outdated")
    save_dump("two rows")
    Store("sqlite", "empty")
    expect_restored(1, "two rows")
    expect_report(old, accounts=1, paid=0, notes=2)


renamed = write_version(
    "renamed",
    (r"\bAccount\b", "Wallet"),
    (r"\bLedger\b", "Journal"),
    ("grain Wallet", r'@was("bank.Account") \g<0>'),
    ("grain Journal", r'@was("bank.Ledger") \g<0>'),
)
old, new = build(), build(renamed)
PARTS = {
    "sqlite": check_alternation,
    "postgresql": lambda store: check_alternation(store, *MEMBER),
    "interrupted": check_interrupted_moves,
    "together": check_together,
    "fixture": check_fixture,
    "restore": check_restore,
    "earlier": check_earlier_janus,
}
for part in sys.argv[1:]:
    PARTS[part](Store("postgresql" if part == "postgresql" else "sqlite", part))
