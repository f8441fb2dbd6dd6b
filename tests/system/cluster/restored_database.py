"""Restores or moves a PostgreSQL store under a running process, which exits only after a loss."""

import contextlib
import shutil
from pathlib import Path

from nodes import ANY_PORT, configure
from postgresql import Server, find_programs
from processes import Process, expect, expect_equal, expect_output, run, wait_until

IN_CLUSTER = ["--cluster", "shop", "--listen", ANY_PORT]
WITHOUT_SYNC = "fsync = off\n"  # makes each restart quick


def sql(name, script):
    return run(*server.psql(name), "--single-transaction", "-f", "-", input=script + "\n")


def dump(name, *options):
    return run(find_programs() / "pg_dump", *options, server.url(name))


def add(shop, owner, item):
    shop.send(f"add {owner} {item}")
    shop.await_log(f"{owner} has .*{item}")


def start(name, *options):
    server.sql(f"CREATE DATABASE {name}")
    configure(store=server.url(name))
    shop = Process(["shop", *options], "shop.log", reads_input=True)
    add(shop, "ann", "apples")
    return shop


def outdate_backup(shop, name):
    """A backup looks like the live store until the process has raised its counter again."""
    add(shop, "bob", "figs")
    counter = lambda: sql(name, "SELECT max(count) FROM janus_processes")
    # The process certainly knows of one raise once it has made the next.
    for _ in range(2):
        known = counter()
        wait_until(lambda: counter() != known, "the counter has risen")


def expect_noticed(shop):
    shop.await_log("was replaced or set back")
    shop.expect_exit(1)
    expect("bob" not in expect_output("[ann: apples]", "shop", input="show\n"), "bob is back")


def promote_in_place():
    """Begins a new timeline, as an asynchronous standby does that happens to have all commits."""
    server.kill()
    (server.data / "standby.signal").touch()
    server.start().promote()


server = Server().create()
(server.data / "postgresql.auto.conf").write_text(WITHOUT_SYNC)
server.start()

EMPTY_ALL = """SELECT 'TRUNCATE ' || string_agg(tablename, ',') FROM pg_tables
    WHERE schemaname = 'public' \\gexec"""
for name, options in ("alone", []), ("member", IN_CLUSTER):
    shop = start(name, *options)
    backup = dump(name, "--clean", "--if-exists")
    outdate_backup(shop, name)
    sql(name, backup)
    expect_noticed(shop)

# The database is created again for a restore, which must find it empty.
shop = start("dropped", *IN_CLUSTER)
server.sql("DROP DATABASE dropped WITH (FORCE)")
server.sql("CREATE DATABASE dropped")
shop.await_log("its tables were dropped.*The process ends")
shop.expect_exit(1)
expect_equal(sql("dropped", "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"), "0")

# Another process continues from the backup while the first one is frozen.
shop = start("overtaken")
backup = dump("overtaken", "--data-only", "--disable-triggers")
outdate_backup(shop, "overtaken")
shop.freeze()
server.sql("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname ~ '^over'")
sql("overtaken", f"{EMPTY_ALL}\n{backup}")
run("shop", input="add carl plums\n" * 10)
shop.resume()
expect_noticed(shop)

# A crash loses nothing, but a snapshot of the disk does, although the timeline stays the same. The
# new session notices that before it writes.
shop = start("snapshot")
server.kill()
run("cp", "-a", server.data, "snapshot")
server.start()
outdate_backup(shop, "snapshot")
server.kill()
shutil.rmtree(server.data)
Path("snapshot").rename(server.data)
with contextlib.suppress(BrokenPipeError):
    shop.send("add ann lost")
server.start()
expect_noticed(shop)
expect(not shop.logged("ann has .*lost"), "a write was acknowledged")

# A process without a cluster cannot tell what an asynchronous standby lacks.
shop = start("failover")
promote_in_place()
shop.await_log("has failed over to a standby that may lack the last commits")
shop.expect_exit(1)

# After a move with all rows, the tables have other object ids, and the timeline is a lower one.
shop = start("moved")
shop.freeze()
server.sql("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = 'moved'")
copy = dump("moved")
server.kill()
shutil.rmtree(server.data)
server.create()
(server.data / "postgresql.auto.conf").write_text(WITHOUT_SYNC)
server.start().sql("CREATE DATABASE moved")
sql("moved", copy)
shop.resume()
add(shop, "ann", "pears")
expect(shop.logged("ann has apples, pears"), "the move has lost a write")
shop.kill()

# A test suite empties all tables between two runs.
sql("moved", EMPTY_ALL)
expect_output("ann has plums", "shop", input="add ann plums\n")
