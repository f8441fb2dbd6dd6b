"""Damages the rows and pages of a store. `verify` must name the damage, and `dump` rescue the rest.

The argument is `sample` for SQLite, `postgresql` or `citus`.
"""

import contextlib
import json
import random
import re
import shutil
import sqlite3
import sys
from pathlib import Path

from nodes import ANY_PORT, configure
from postgresql import Server
from processes import Process, attempt, expect, expect_equal, expect_output, run, wait_until

STATE = "janusc", "state"
FILE = Path("data/shop.db")
# The states of the last three carts have a change log. Together the carts fill several pages.
ITEMS = {f"cart{number:02}": "x" * (300 if number < 27 else 6000) for number in range(30)}
CHANGES = "y" * 1100, "z" * 1100  # too large to share a piece
REFUSAL = "Restore|restore|delete '|Choose another|choose another"


def ask(shop, commands):
    """Returns the lines of the replies, which are fewer if the program has ended."""
    count = len(shop.logged(">$")) + len(commands)
    before = len(shop.log())
    with contextlib.suppress(BrokenPipeError):
        shop.send(*commands)
    shop.await_end_or(lambda: len(shop.logged(">$")) >= count, "the shop replies")
    return shop.log()[before:]


def start(store=FILE):
    shop = Process(["shop", "--store", store], "shop.log", reads_input=True)
    shop.await_end_or(lambda: shop.logged(">$"), "the shop starts")
    return shop


def fill(store, *rounds):
    commands = [f"add {cart} {item or ITEMS[cart]}\n" for item in rounds for cart in ITEMS]
    run("shop", "--store", store, input="".join(commands))


def carts_in(replies):
    found = re.findall(r"^(\w+) has (.*) on ", replies, re.MULTILINE)
    return {cart: items.split(", ") for cart, items in found}


def probe(shop, known):
    """Adds an item to each cart, and returns those that have replied. `known` gains the item."""
    found = carts_in(ask(shop, [f"add {cart} probe" for cart in known]))
    for cart, items in found.items():
        # A call that has failed may still have added its item.
        acknowledged = known[cart] + ["probe"]
        expect(items in (acknowledged, acknowledged + ["probe"]), f"{cart} has lost a write")
        known[cart] = items
    expect(len(found) == len(known) or shop.logged(REFUSAL), "a refusal does not say what to do")
    return set(found)


def check_stopped(store, known, hidden=()):
    """Returns the carts that `verify` has named, and those that the dump has rescued.

    The program is not asked for the `hidden` carts, whose rows the database no longer finds.
    """
    verified = attempt(*STATE, "verify", "--store", store)
    dumped = attempt(*STATE, "dump", "--store", store)
    expect({verified.returncode, dumped.returncode} <= {0, 1, 2}, "the tool has crashed")
    rescued = set()
    if "janus_dump" in dumped.stdout:
        Path("rescue.dump").write_text(dumped.stdout)
        shutil.rmtree("rescue", ignore_errors=True)
        Path("rescue").mkdir()
        run(*STATE, "restore", "rescue.dump", "--store", "rescue/shop.db")
        rows = [json.loads(line) for line in dumped.stdout.splitlines()[:-1]]
        keys = [bytes.fromhex(row["key"]) for row in rows if row["type"].endswith("Cart")]
        rescued = {cart for cart in known if any(cart.encode() in key for key in keys)}
        shop = start("rescue/shop.db")
        expect_equal(probe(shop, {cart: known[cart] for cart in rescued}), rescued)
        shop.kill()
    expect(dumped.returncode != 0 or rescued == set(known), "the dump lacks grains silently")
    shop = start(store)
    served = probe(shop, {cart: known[cart] for cart in known if cart not in hidden})
    shop.kill()
    expect(verified.returncode != 0 or served == set(known), "`verify` has missed damage")
    return set(re.findall(r'Cart \["(\w+)"\]', verified.stdout)), rescued


def sql(script):
    with contextlib.closing(sqlite3.connect(FILE, timeout=60, isolation_level=None)) as database:
        for statement in script.split(";"):
            rows = database.execute(statement).fetchall()
    return rows


def begin():
    """Makes `FILE` a copy of the intact store, and returns the items of its carts."""
    shutil.rmtree("data", ignore_errors=True)
    shutil.copytree("base", "data")
    return {cart: [item, "a", "b"] for cart, item in ITEMS.items()}


def overwrite(path, offset, data):
    with open(path, "r+b") as file:
        file.seek(offset)
        file.write(data)


def check_columns(store, execute, rows, changes, is_key):
    """Damages another column of each cart. All must be named, and the others rescued."""
    updates = [
        "etag = etag + 4", "etag = 0", "revision = 0", "stored_at = stored_at - 1",
        "next_reminder = 1", "checksum = 0", "bytes = NULL", "bytes = NULL, checksum = 0",
    ]  # fmt: skip
    carts = list(ITEMS)
    for cart, update in zip(carts, updates):
        execute(f"UPDATE {rows} SET {update} WHERE {is_key(cart)}")
    execute(f"DELETE FROM {changes} WHERE {is_key('cart27')} AND etag = 5")
    execute(f"UPDATE {changes} SET etag = 100 - etag WHERE {is_key('cart28')}")
    damaged = {*carts[: len(updates)], "cart27", "cart28"}
    known = {cart: [item, "a", "b", *CHANGES] for cart, item in ITEMS.items()}
    expect_equal(check_stopped(store, known), (damaged, set(carts) - damaged))


def check_sample():
    known = begin()
    sql("VACUUM")
    ((page,),) = sql("SELECT rootpage - 1 FROM sqlite_master WHERE name LIKE '%index_grains_1'")
    overwrite(FILE, FILE.read_bytes().index(b"cart08", page * 4096) + 5, b"9")
    named, rescued = check_stopped(FILE, known, hidden=["cart08", "cart09"])
    expect("cart08" in named, "`verify` does not name the grain that the index hides")
    expect_equal(rescued, set(ITEMS))

    known = begin()
    overwrite(FILE, FILE.read_bytes().index(b"x" * 300) // 4096 * 4096, bytes(4096))
    named, rescued = check_stopped(FILE, known)
    expect(named and rescued, "a damaged page hides all grains")
    expect_equal(named | rescued, set(ITEMS))

    known = begin()
    FILE.write_bytes(FILE.read_bytes()[:-4096])
    named, rescued = check_stopped(FILE, known)
    expect(rescued, "nothing is rescued from a file that is cut off")
    expect_equal(named | rescued, set(ITEMS))
    known = begin()
    sql("CREATE VIEW mine AS SELECT 'marker'")
    overwrite(FILE, FILE.read_bytes().index(b"SELECT 'marker'"), b"R")
    expect_equal(check_stopped(FILE, known), (set(), set(ITEMS)))
    for table in "janus_deletions", "janus_types", "janus_format":
        known = begin()
        ((page,),) = sql(f"SELECT rootpage - 1 FROM sqlite_master WHERE name = '{table}'")
        overwrite(FILE, page * 4096, bytes(4096))
        expect_equal(check_stopped(FILE, known), (set(), set(ITEMS)))

    begin()
    fill(FILE, *CHANGES)
    check_columns(FILE, sql, "grains", "pieces", lambda cart: f"instr(key, CAST('{cart}' AS BLOB))")


def check_deleted_sqlite_rows():
    """The last cart has the last write, and leaves its pieces behind."""
    known = begin()
    sql("DELETE FROM grains WHERE instr(key, CAST('cart29' AS BLOB))")
    del known["cart29"]
    expect_output("29 intact, 0 unverified, 0 damaged", *STATE, "verify", "--store", FILE)
    expect_equal(check_stopped(FILE, known), (set(), set(known)))
    run(*STATE, "rm", "main.Cart", "cart00", "--store", FILE)
    expect_output("cart29 has figs on", "shop", "--store", FILE, input="add cart29 figs\n")


def check_index(server):
    path = server.sql(
        "SELECT pg_relation_filepath(indexrelid) FROM pg_index WHERE indisprimary AND indrelid ="
        " (SELECT tableoid FROM janus_grains WHERE type LIKE '%Cart' LIMIT 1)")
    server.sql("CHECKPOINT")
    server.kill()
    intact = (server.data / path).read_bytes()
    (server.data / path).write_bytes(intact.replace(b"cart08", b"cart09"))
    server.start()
    expect_output('Cart ["cart08"]', *STATE, "verify", "--store", server.url(), code=1)
    dumped = attempt(*STATE, "dump", "--store", server.url())
    expect(dumped.returncode == 1 and b"cart08".hex() in dumped.stdout, "cart08 is not rescued")
    server.sql("REINDEX TABLE janus_grains")


def check_pages(server):
    """Damages the first page of the rows, of their large values and of their changes."""
    server.sql("CREATE DATABASE pages")
    store = server.url("pages")

    def query(statement):
        return run(*server.psql("pages"), "-c", statement).strip()

    fill(store, None, "a", "b", *CHANGES)
    run("shop", "--store", store, input=f"add large {random.randbytes(4000).hex()}\n")
    rows = query("SELECT tableoid::regclass FROM janus_grains WHERE type LIKE '%Cart' LIMIT 1")
    values = query(f"SELECT reltoastrelid::regclass FROM pg_class WHERE oid = '{rows}'::regclass")
    query(f"VACUUM FULL {rows}, janus_changes")
    on_first_page = "WHERE type LIKE '%Cart' AND ctid < '(1,0)'"
    for table, hit in (rows, rows), (values, None), ("janus_changes", "janus_changes"):
        lost = int(query(f"SELECT count(DISTINCT key) FROM {hit} {on_first_page}")) if hit else 1
        file = server.data / query(f"SELECT pg_relation_filepath('{table}')")
        query("CHECKPOINT")
        server.kill()
        intact = file.read_bytes()
        overwrite(file, 12, b"\xff" * 8)  # the page's header
        server.start()
        dumped = attempt(*STATE, "dump", "--store", store)
        expect_equal((dumped.returncode, dumped.stdout.count('Cart","key')), (1, 31 - lost))
        expect_equal(dumped.stderr.count("Cart ["), 0 if table == rows else lost)
        file.write_bytes(intact)  # the server has not cached the damaged page


def check_dropped_members(server):
    """Only a store that has had a cluster may have forgotten a member."""
    node = "shop", "--store", server.url(), "--cluster", "shop", "--listen", ANY_PORT
    for had_members in False, True:
        started = attempt(*node, "--store-grace-period", "5s", input="show\n")
        expect_equal((started.returncode, "no node can join" in started.stderr), (0, had_members))
        server.sql("DROP TABLE janus_members, janus_heartbeats")


def check_link():
    """A store has the same locks under each of its names."""
    begin()
    shop = start()
    ask(shop, ["add cart00 c"])
    Path("link.db").symlink_to(FILE)
    replies = attempt("shop", "--store", "link.db", input="add cart00 d\n").stdout
    expect_equal(carts_in(replies), {})
    shop.kill()


def check_postgresql(has_files):
    server = Server().create()
    if has_files:
        (server.data / "postgresql.auto.conf").write_text("fsync = off\n")  # for quick restarts
    server.start()
    fill(server.url(), None, "a", "b", *CHANGES)
    expect_output("30 intact, 0 unverified, 0 damaged", *STATE, "verify", "--store", server.url())
    if has_files:
        check_dropped_members(server)
        check_index(server)
        check_pages(server)
    tables = "janus_grains", "janus_changes"
    check_columns(server.url(), server.sql, *tables, lambda cart: f"position('{cart}' IN key) > 0")


configure(log_level="warn")
mode = sys.argv[1]
if mode in ("postgresql", "citus"):
    check_postgresql(has_files=mode == "postgresql")
else:
    Path("base").mkdir()
    fill(Path("base", FILE.name), None, "a", "b")
    check_sample()
    check_deleted_sqlite_rows()
    check_link()
