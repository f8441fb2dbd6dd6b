"""Replaces a store under a running process, which must exit and leave the backup as it is."""

import contextlib
import os
import shutil
import sqlite3
from pathlib import Path

from nodes import ANY_PORT, configure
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
