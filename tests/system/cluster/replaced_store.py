"""Replaces a store under a running process, which must exit and leave the backup as it is."""

import contextlib
import os
import shutil
import sqlite3
from pathlib import Path

from nodes import ANY_PORT, configure
from postgresql import Server, find_programs
from processes import Process, expect, expect_equal, expect_output, expect_refusal, run, wait_until

FILE = "data/shop.db"
IN_CLUSTER = ["--cluster", "shop", "--listen", ANY_PORT]


def add(shop, owner, item):
    shop.send(f"add {owner} {item}")
    shop.await_log(f"{owner} has .*{item}")


def start(*options):
    shop = Process(["shop", *options], "shop.log", reads_input=True)
    add(shop, "ann", "apples")
    return shop


def expect_noticed(shop, is_idle=False, repair=()):
    """Ann's row is the same in the backup, so her write would meet no conflict."""
    if not is_idle:
        with contextlib.suppress(BrokenPipeError):
            shop.send("add ann lost")
    shop.await_log("was replaced or set back|ann has .*lost")
    expect(not shop.logged("ann has .*lost"), "a write was acknowledged")
    shop.expect_exit(1)
    Path(FILE + ".processes").unlink(missing_ok=True)  # accepts the backup
    if repair:
        expect_refusal("DELETE FROM janus_writes", "shop")
        run(*repair)
    expect("bob" not in expect_output("[ann: apples]", "shop", input="show\n"), "bob is back")


def connect(path):
    return contextlib.closing(sqlite3.connect(path, timeout=60))


def copy_database(source, target):
    with connect(source) as origin, connect(target) as copy:
        origin.backup(copy)


def try_checkpoint():
    with connect(FILE) as database:
        return database.execute("PRAGMA wal_checkpoint(TRUNCATE)").fetchone()[0] == 0


def replace_folder():
    os.rename("data", "former")
    os.rename("backup", "data")


def start_with_file(*options):
    for folder in "data", "backup", "former":
        shutil.rmtree(folder, ignore_errors=True)
    os.mkdir("data")
    os.mkdir("backup")
    shop = start(*options)
    copy_database(FILE, "backup/shop.db")
    add(shop, "bob", "figs")
    return shop


configure(store=FILE)
for restore in (
    replace_folder,
    lambda: os.rename("backup/shop.db", FILE),
    lambda: shutil.copyfile("backup/shop.db", FILE),
    lambda: copy_database("backup/shop.db", FILE),
):
    for options in [], IN_CLUSTER:
        shop = start_with_file(*options)
        restore()
        expect_noticed(shop, is_idle=restore == replace_folder and not options)
        with connect(FILE) as database:
            expect_equal(database.execute("PRAGMA integrity_check").fetchall(), [("ok",)])

# All files are overwritten together, so they fit each other. To a later process that is a restore.
shop = start_with_file()
shop.freeze()
run("cp", *Path("data").iterdir(), "backup")
shop.resume()
add(shop, "bob", "plums")
shop.freeze()
run("cp", *Path("backup").iterdir(), "data")
shop.resume()
shop.await_log("was replaced or set back")
shop.expect_exit(1)
expect_output("[bob: figs]", "shop", input="show\n")

# Maintenance is not a restore.
shop = start_with_file()
for number, statement in enumerate(["VACUUM", "PRAGMA wal_checkpoint(TRUNCATE)", "ANALYZE"]):
    with connect(FILE) as database:
        database.execute(statement)
    add(shop, "ann", f"item{number}")
for number, command in enumerate([["touch"], ["touch", "-t", "200001010000"], ["chmod", "600"]]):
    run(*command, FILE, FILE + "-wal", FILE + "-shm")
    add(shop, "ann", f"touched{number}")
shop.kill()

# This copy has the size and the first pages of the file that it overwrites.
shop = start_with_file()
for item in "kept", "later":
    run("cp", FILE, "backup/shop.db")
    add(shop, "bob", item)
    wait_until(try_checkpoint, "the file has all writes")
add(shop, "ann", "pears")
run("cp", "backup/shop.db", FILE)
shop.await_log("its file was overwritten")
shop.expect_exit(1)

server = Server().create()
(server.data / "postgresql.auto.conf").write_text("fsync = off\n")  # makes each restart quick
server.start()


def start_with_database(name, *options):
    server.sql(f"CREATE DATABASE {name}")
    configure(store=server.url(name))
    return start(*options)


for mode, options in ("alone", []), ("member", IN_CLUSTER):
    for kind, prelude in ("clean", ""), ("data-only", "DELETE FROM janus_grains;"):
        name = mode + kind[:4]
        shop = start_with_database(name, *options)
        selection = "--" + kind, "-t", "janus_grains*"
        dump = run(find_programs() / "pg_dump", *selection, server.url(name))
        add(shop, "bob", "figs")
        run(*server.psql(name), "--single-transaction", "-f", "-", input=f"{prelude}\n{dump}\n")
        expect_noticed(shop, repair=[*server.psql(name), "-c", "DELETE FROM janus_writes"])

# Another process continues from the backup, and passes the frozen one's count of writes.
shop = start_with_database("overtaken")
selection = "--data-only", "-t", "janus_(grains*|writes|changes)"
dump = run(find_programs() / "pg_dump", *selection, server.url("overtaken"))
add(shop, "bob", "figs")
shop.freeze()
server.sql("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname ~ '^over'")
run(*server.psql("overtaken"), input=f"TRUNCATE janus_grains, janus_writes;\n{dump}\n")
run("shop", input="add bob plums\n" * 10)
shop.resume()
shop.await_log("was replaced or set back")
shop.expect_exit(1)

# The copy of one table has every write of this process, but lacks those of another one.
shop = start_with_database("other")
run("shop", input="add bob figs\n")
dump = run(find_programs() / "pg_dump", "--data-only", "-t", "janus_grains*", server.url("other"))
run("shop", input="add bob plums\n")
run(*server.psql("other"), "-1", "-f", "-", input=f"DELETE FROM janus_grains;\n{dump}\n")
shop.send("add bob lost")
shop.await_log("lacks writes that janus_writes records")
shop.expect_exit(1)

# A crash loses nothing, but a snapshot of the disk does, although the timeline stays the same.
shop = start_with_database("snapshot")
run(*server.psql("snapshot"), "-c", "VACUUM FULL janus_grains")
server.kill()
run("cp", "-a", server.data, "snapshot")
server.start()
add(shop, "bob", "figs")
server.kill()
shutil.rmtree(server.data)
Path("snapshot").rename(server.data)
server.start()
expect_noticed(shop)
