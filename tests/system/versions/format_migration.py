"""usage: format_migration.py sqlite|postgresql

Migrates the saved store of format 7, and adds the SQL tables for entries to that of format 8.
frozen_formats.py shows that their pending work then finishes.
"""

import fcntl
import re
import struct
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from bank import FOLDER, Store, build, start
from processes import SKIPPED, Process, Skip, attempt, expect, expect_equal, expect_output, run
from processes import wait_until
from saved_stores import dump, schema_of, sql_of

ENGINE = sys.argv[1]
MIGRATED = "was migrated from format 7 to"
# This command opens the store for writing, and changes no grain.
WRITER = "janusc", "cluster", "pause-rebalancing"


def load(folder="0"):
    """Replaces the store with a saved one."""
    if store.server:
        await_no_session()
        store.execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public")
    for file in Path().glob(store.file + "*"):
        file.unlink()
    store.execute((FOLDER / "fixtures" / folder / f"{ENGINE}.sql").read_text())


def await_no_session():
    """A server may still be running the statements of a killed process."""
    if store.server:
        others = "backend_type = 'client backend' AND pid <> pg_backend_pid()"
        wait_until(lambda: store.count(others, "pg_stat_activity") == 0, "the sessions have ended",
                   interval=0.01)


def definitions():
    """Returns the statements that create the store's tables, without the harmless differences."""
    text = schema_of(store)
    text = re.sub(r", '[^']*\x01'\)|(?<=%L), %L\)(?=',\s+parent, own, NEW.type, )", ")", text)
    text = text.replace(", NEW.type || chr(1)", "")
    # The saved stores have different grain types, and a program updates its views by itself.
    # Only a new store has format 9.
    return {"".join(part.split()) for part in text.split(";\n")
            if not re.search("bank_card|VIEW|user_version", part)}


@contextmanager
def older_process():
    """Holds the lock that a process of format 7 holds."""
    if store.server:
        session = Process(store.server.psql(), "older.log", reads_input=True)
        session.send("SELECT pg_advisory_lock(hashtext('janus_writes'), 2);", r"\warn locked")
        session.await_log("^locked")
        yield
        session.kill()
        await_no_session()
    else:
        with open(store.file + ".processes", "wb") as file:
            fcntl.lockf(file, fcntl.LOCK_EX, 1, 5 + 2**32)  # after one renewal of its number
            yield


def check_addition():
    """Release 0.2.0 must keep working, so nothing of its store may change, not even the number."""
    load("1")
    former, former_dump = definitions(), dump()
    expect_equal(definitions(), former)
    with older_process():
        expect(MIGRATED not in attempt(*WRITER).stderr, "the addition counts as a migration")
    expect_equal(former - definitions(), set())
    expect_equal(store.count("true", "janus_entries"), 0)
    expect_equal(store.count("version = 8", "janus_format"), 1)
    expect(dump() == former_dump, "the addition has changed a row")


def check_refusal():
    load()
    untouched = sql_of(store)
    with older_process():
        for command in [program], WRITER:
            done = attempt(*command)
            expect(done.returncode != 0 and "a process of an older Janus" in done.stderr, done)
        expect(dump() == saved_dump, "a backup needs no migration")
    expect(sql_of(store) == untouched, "a refused store has changed")
    expect_output(MIGRATED, program)
    expect(MIGRATED not in attempt(program).stderr, "the store was migrated twice")


def check_result():
    load()
    time = 1_700_000_000_123_456
    if not store.server:  # the saved store has never purged a row
        with store.connect() as database:
            [[record]] = database.execute("SELECT value FROM progress WHERE id = 1")
            record = record[:32] + struct.pack("<q", time) + record[40:]
            database.execute("UPDATE progress SET value = ? WHERE id = 1", [record])
    with ThreadPoolExecutor() as threads:  # the nodes of a cluster start together
        starts = list(threads.map(lambda _: attempt(*WRITER), range(4)))
    expect(all(done.returncode == 0 for done in starts), starts)
    expect_equal(sum(MIGRATED in done.stderr for done in starts), 1)
    expect_equal(definitions() ^ new_definitions, set())
    expect(dump() == saved_dump, "the migration has changed a row")
    if store.server:
        for table in "grains", "janus_changes":
            expect_equal(store.count("right(type, 1) = chr(1)", table), 0)
    else:
        expect_equal(store.count(f"logical_time = {time}", "janus_deletions"), 1)


def check_roles():
    """A role that may only use the tables cannot migrate them, and keeps its rights afterwards."""
    load()
    store.execute("""CREATE USER service; GRANT USAGE ON SCHEMA public TO service;
        GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO service;
        CREATE VIEW report AS SELECT * FROM accounts""")
    as_service = "--store", store.server.url(user="service")
    expect_output("with the role that owns the tables", program, *as_service, code=None)
    expect_equal(old_definitions - definitions(), set())
    node = start(program)
    node.await_log(MIGRATED)
    is_updated = "viewname = 'accounts' AND definition ~ 'indexed_fields ->> ''reminded'"
    wait_until(lambda: store.count(is_updated, "pg_views") == 1, "the SQL view is replaced")
    node.drain()
    expect_equal(store.count("has_table_privilege('service', 'accounts', 'SELECT')", "report"), 10)
    run(program, *as_service, "third")


def check_interruptions(mode):
    """Interrupts each write in turn, until the migration has taken place all the same."""
    load()
    for number in range(1, 1000):
        done = attempt("interrupt", mode, number, *WRITER)
        if done.returncode == SKIPPED:
            raise Skip(f"system calls cannot be intercepted: {done.stderr}")
        await_no_session()
        expect(dump() == saved_dump, f"`{mode}` at write {number} has changed a row")
        if store.count("version = 7", "janus_format") == 0:
            break
        expect(done.returncode != 0, f"`{mode}` at write {number} has skipped the migration")
        expect_equal(definitions() ^ old_definitions, set())
    run(*WRITER)
    expect_equal(definitions() ^ new_definitions, set())
    expect(number > 5, f"the migration has taken only {number} writes")
    print(f"`{mode}`: the store is migrated after an interruption of write {number}")


program = build()
store = Store(ENGINE)
check_addition()
new_definitions = definitions()
load()
old_definitions = definitions()
saved_dump = (FOLDER / "fixtures/0" / f"{ENGINE}.dump").read_text()
check_refusal()
check_result()
if store.server:
    check_roles()
for interruption in "kill", "fail":
    check_interruptions(interruption)
