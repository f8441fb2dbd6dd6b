"""Damages each table and each file of a store. No grain may then lose a write without a refusal.

The argument is `sample`, `postgresql`, `citus`, or `matrix=ROUNDS` for all damage to SQLite.
"""

import contextlib
import itertools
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
FILES = [Path(f"{FILE}{ending}") for ending in ("", "-wal", "-shm", ".processes")]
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


def check_stopped(store, known):
    """Returns the carts that `verify` has named, and those that the dump has rescued."""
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
        if "older" not in dumped.stderr and "does not belong" not in dumped.stderr:
            shop = start("rescue/shop.db")
            expect_equal(probe(shop, {cart: known[cart] for cart in rescued}), rescued)
            shop.kill()
    expect(dumped.returncode != 0 or rescued == set(known), "the dump lacks grains silently")
    shop = start(store)
    served = probe(shop, known)
    shop.kill()
    expect(verified.returncode != 0 or served == set(known), "`verify` has missed damage")
    return set(re.findall(r'Cart \["(\w+)"\]', verified.stdout)), rescued


def sql(script):
    with contextlib.closing(sqlite3.connect(FILE, timeout=60, isolation_level=None)) as database:
        for statement in script.split(";"):
            rows = database.execute(statement).fetchall()
    return rows


def prepare_copies():
    """Saves a stopped store in `base`, and the files of killed ones in `older` and `foreign`."""
    for name in "foreign", "older":
        shutil.rmtree("data", ignore_errors=True)
        Path("data").mkdir()
        fill(FILE, None)
        shop = start()
        ask(shop, [f"add {cart} a" for cart in ITEMS])
        shop.kill()
        shutil.copytree("data", name)
        shutil.copytree("data", name + "_tables")  # a connection changes the files
    fill(FILE, "b")
    shutil.copytree("data", "base")


def begin(moment):
    """Returns the carts' items, and the program, which is `running`, `killed` or `stopped`."""
    shutil.rmtree("data")
    shutil.copytree("base", "data")
    known = {cart: [item, "a", "b"] for cart, item in ITEMS.items()}
    if moment == "stopped":
        return known, None
    shop = start()
    # The other carts stay inactive, and the log lacks some of their pages.
    for cart in list(known)[::9]:
        known[cart] = carts_in(ask(shop, [f"add {cart} c"]))[cart]
    if moment == "killed":
        shop.kill()
    return known, shop


def overwrite(path, offset, data):
    with open(path, "r+b") as file:
        file.seek(offset)
        file.write(data)


def flip_bit(path, begin=0, end=None):
    data = path.read_bytes()
    at = random.choice([i for i in range(begin, end or len(data)) if data[i]] or [begin])
    overwrite(path, at, bytes([data[at] ^ 1 << random.randrange(8)]))


def damage_file(path, how):
    if not path.exists():
        if how in ("older", "foreign"):
            shutil.copy(Path(how, path.name), path)
        return
    size = path.stat().st_size
    if how == "flipped":
        flip_bit(path)
    elif how == "zeroed":
        overwrite(path, random.randrange(0, size, 4096), bytes(min(size, 4096)))
    elif how in ("truncated", "emptied"):
        path.write_bytes(path.read_bytes()[: random.randrange(size) if how == "truncated" else 0])
    elif how == "deleted":
        path.unlink()
    else:
        shutil.copyfile(Path(how, path.name), path)


def damage_table(table, how):
    if how in ("flipped", "zeroed"):
        sql("PRAGMA wal_checkpoint(TRUNCATE)")
        ((page,),) = sql(f"SELECT rootpage - 1 FROM sqlite_master WHERE name = '{table}'")
        if how == "flipped":
            flip_bit(FILE, page * 4096, page * 4096 + 4096)
        else:
            overwrite(FILE, page * 4096, bytes(4096))
    elif how == "truncated":
        ((column,),) = sql(f"SELECT name FROM pragma_table_info('{table}') ORDER BY cid LIMIT 1")
        column = "key" if column == "type" and table != "janus_types" else column
        sql(f"DELETE FROM {table} WHERE {column} = (SELECT max({column}) FROM {table})")
    elif how == "emptied":
        sql(f"DELETE FROM {table}")
    elif how == "deleted":
        sql(f"DROP TABLE {table}")
    else:
        sql(f"ATTACH '{how}_tables/shop.db' AS other; BEGIN IMMEDIATE; DELETE FROM main.{table};"
            f"INSERT INTO main.{table} SELECT * FROM other.{table}; COMMIT")


def check(part, how, moment):
    print(part, how, moment, flush=True)
    known, shop = begin(moment)
    if isinstance(part, Path):
        damage_file(part, how)
    else:
        damage_table(part, how)
    if moment == "running":
        probe(shop, known)
        shop.kill()
    return check_stopped(FILE, known)


def all_cases():
    begin("stopped")
    parts = sql("SELECT name, type FROM sqlite_master") + [(path, "file") for path in FILES]
    kinds = "flipped", "zeroed", "truncated", "emptied", "deleted", "older", "foreign"
    moments = "stopped", "killed", "running"
    for (part, kind), how, moment in itertools.product(parts, kinds, moments):
        is_impossible = (kind == "index" and how not in kinds[:2]) or (
            part == "sqlite_sequence" and how == "deleted"
        )
        # SQLite has mapped this file into memory, so writing it is writing the program's memory.
        is_memory = part == FILES[2] and moment == "running" and how != "deleted"
        if not is_impossible and not is_memory:
            yield part, how, moment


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
    known, _ = begin("stopped")
    sql("VACUUM")
    ((page,),) = sql("SELECT rootpage - 1 FROM sqlite_master WHERE name LIKE '%index_grains_1'")
    overwrite(FILE, FILE.read_bytes().index(b"cart08", page * 4096) + 5, b"9")
    named, rescued = check_stopped(FILE, known)
    expect("cart08" in named, "`verify` does not name the grain that the index hides")
    expect_equal(rescued, set(ITEMS))

    known, _ = begin("stopped")
    overwrite(FILE, FILE.read_bytes().index(b"x" * 300) // 4096 * 4096, bytes(4096))
    named, rescued = check_stopped(FILE, known)
    expect(named and rescued, "a damaged page hides all grains")
    expect_equal(named | rescued, set(ITEMS))

    known, _ = begin("stopped")
    FILE.write_bytes(FILE.read_bytes()[:-4096])
    named, rescued = check_stopped(FILE, known)
    expect(rescued, "nothing is rescued from a file that is cut off")
    expect_equal(named | rescued, set(ITEMS))
    known, _ = begin("stopped")
    sql("CREATE VIEW mine AS SELECT 'marker'")
    overwrite(FILE, FILE.read_bytes().index(b"SELECT 'marker'"), b"R")
    expect_equal(check_stopped(FILE, known), (set(), set(ITEMS)))
    for table in "progress", "janus_types", "janus_format":
        expect_equal(check(table, "zeroed", "stopped"), (set(), set(ITEMS)))

    begin("stopped")
    fill(FILE, *CHANGES)
    check_columns(FILE, sql, "grains", "pieces", lambda cart: f"instr(key, CAST('{cart}' AS BLOB))")

    begin("stopped")
    damage_table("stored_keys", "emptied")
    expect_output("`stored_keys` was emptied", "shop", "--store", FILE, input="show\n", code=2)
    expect_equal(check("stored_keys", "emptied", "stopped")[1], set(ITEMS))

    check(FILE, "older", "killed")
    check(FILES[1], "deleted", "killed")
    check(FILES[1], "emptied", "running")
    check("grains", "older", "running")
    check(FILE, "emptied", "stopped")
    expect_equal(FILE.stat().st_size, 0)
    FILES[3].unlink()  # as the refusal says
    expect_output("ann has figs", "shop", "--store", FILE, input="add ann figs\n")


def check_older_table_after_purge():
    """The purge deletes the row of the last write, or then every row."""
    for erased in ["cart00"], ITEMS:
        known, _ = begin("stopped")
        for cart in erased:
            run(*STATE, "rm", "main.Cart", cart, "--store", FILE)
            del known[cart]
        shop = start()
        ask(shop, ["show"])
        rows = "SELECT count(*) FROM grains WHERE type = 'main.Cart'"
        wait_until(lambda: sql(rows) == [(len(known),)], "the remains are deleted")
        shop.kill()
        expect_output("0 damaged", *STATE, "verify", "--store", FILE)
        damage_table("grains", "older")
        expect_output("lacks the last write", "shop", "--store", FILE, input="show\n", code=2)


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
    _, shop = begin("running")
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
mode, _, rounds = sys.argv[1].partition("=")
if mode in ("postgresql", "citus"):
    check_postgresql(has_files=mode == "postgresql")
else:
    prepare_copies()
if mode == "sample":
    check_sample()
    check_link()
    check_older_table_after_purge()
for seed, case in itertools.product(range(int(rounds or 0)), list(all_cases()) if rounds else []):
    if seed == 0 or case[1] in ("flipped", "zeroed", "truncated"):
        random.seed(f"{seed} {case}")
        check(*case)
