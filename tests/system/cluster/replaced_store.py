"""Replaces a store under a running process, which must exit and leave the backup as it is."""

import contextlib
import os
import shutil
import sqlite3
from pathlib import Path

from nodes import ANY_PORT, configure
from processes import Process, expect, expect_equal, expect_output, run, wait_until

FILE = "data/shop.db"
IN_CLUSTER = ["--cluster", "shop", "--listen", ANY_PORT]


def add(shop, owner, item):
    shop.send(f"add {owner} {item}")
    shop.await_log(f"{owner} has .*{item}")


def start(*options):
    shop = Process(["shop", *options], "shop.log", reads_input=True)
    add(shop, "ann", "apples")
    return shop


def expect_noticed(shop, is_idle=False):
    """Ann's row is the same in the backup, so her write would meet no conflict."""
    if not is_idle:
        with contextlib.suppress(BrokenPipeError):
            shop.send("add ann lost")
    shop.await_log("was replaced or set back|ann has .*lost")
    expect(not shop.logged("ann has .*lost"), "a write was acknowledged")
    shop.expect_exit(1)
    expect("bob" not in expect_output("[ann: apples]", "shop", input="show\n"), "bob is back")


def connect(path):
    return contextlib.closing(sqlite3.connect(path, timeout=60))


def copy_database(source, target):
    with connect(source) as origin, connect(target) as copy:
        origin.backup(copy)


def await_counter():
    """Waits until the oldest process has raised its counter twice, in the file itself.

    The checkpoint that follows the first rise has then ended.
    """

    def counter(address):
        with contextlib.closing(sqlite3.connect(address, timeout=60, uri=True)) as database:
            return database.execute("SELECT counter FROM processes ORDER BY number").fetchone()[0]

    def has_risen():
        with contextlib.suppress(sqlite3.DatabaseError):  # a checkpoint has torn the read
            return counter(f"file:{FILE}?immutable=1") >= before + 2

    before = counter(FILE)
    wait_until(has_risen, "the counter rises")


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


def expect_backup():
    with connect(FILE) as database:
        expect_equal(database.execute("PRAGMA integrity_check").fetchall(), [("ok",)])
    expect("bob" not in expect_output("[ann: apples]", "shop", input="show\n"), "bob is back")


def await_exit(shop):
    shop.await_log("was replaced or set back")
    shop.expect_exit(1)


configure(store=FILE)
# A new inode is noticed before the next write.
for restore in replace_folder, lambda: os.rename("backup/shop.db", FILE):
    for options in [], IN_CLUSTER:
        shop = start_with_file(*options)
        restore()
        expect_noticed(shop, is_idle=restore == replace_folder and not options)
        expect_backup()

shop = start_with_file()
os.remove(FILE + "-wal")
shop.send("add ann lost")
await_exit(shop)
expect(not shop.logged("ann has .*lost"), "a write to a deleted log was acknowledged")

# In the same file, the counter reveals the backup.
for restore, options in (
    (lambda: copy_database("backup/shop.db", FILE), []),
    (lambda: copy_database("backup/shop.db", FILE), IN_CLUSTER),
    (lambda: shutil.copyfile("backup/shop.db", FILE), []),
):
    shop = start_with_file(*options)
    await_counter()
    restore()
    await_exit(shop)
    expect_backup()

# A backup from before the process has started lacks its counter.
start_with_file().kill()
shop = start()
shutil.copyfile("backup/shop.db", FILE)
await_exit(shop)

# Another process continues from the backup, which is older than the frozen process.
start_with_file().kill()
shop = start()
with connect(FILE) as database:
    database.execute("BEGIN IMMEDIATE")  # keeps the process from being frozen with the lock
    shop.freeze()
copy_database("backup/shop.db", FILE)
run("shop", input="add bob plums\n")
shop.resume()
await_exit(shop)

# Maintenance is not a restore, and neither is another process's start or a deleted row.
shop = start_with_file()
statements = "VACUUM", "PRAGMA wal_checkpoint(TRUNCATE)", "ANALYZE"
for number, statement in enumerate(statements):
    with connect(FILE) as database:
        database.execute(statement)
    add(shop, "ann", f"item{number}")
for number, command in enumerate([["touch"], ["touch", "-t", "200001010000"], ["chmod", "600"]]):
    run(*command, FILE, FILE + "-wal", FILE + "-shm")
    add(shop, "ann", f"touched{number}")
add(shop, "bob", "last")
with connect(FILE) as database, database:
    database.execute("DELETE FROM grains WHERE instr(key, CAST('bob' AS BLOB))")
run("shop", input="add carl plums\n")
await_counter()
add(shop, "ann", "pears")
shop.kill()
