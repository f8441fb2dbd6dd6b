"""Compares the turns of a large grain, and the commands for a whole store, with plain SQL."""

import functools
import re
import shutil
from pathlib import Path

from processes import run
from programs import Bench, Command, Result, janus, peer, take_result, timed
from servers import Postgresql

SIZES = 10_000, 100_000
NOTE = "'an item with a name of average length'"
GAP = 4096  # between the ids of neighbours, so that all turns can insert at one place

# For each kind of grains.jan, the statement that does the same to a table. ?1 counts the turns.
PLACE = "(?1 + 1) * 7919 % {size}"
MIDDLE = f"({{size}} / 2 - 1) * {GAP} + 1"
ADDED = f"{NOTE}, {{size}} + ?1"
UPDATE = f"UPDATE items SET count = count + 1 WHERE id = {PLACE} * {GAP}"
PUSH = f"INSERT INTO items VALUES (({{size}} + ?1) * {GAP}, {ADDED})"
ROTATE = f"UPDATE items SET (id, name, count) = (({{size}} + ?1) * {GAP}, {ADDED}) WHERE id = "
COUNT = "UPDATE counter SET count = count + 1"
SMALL_CHANGES = {
    **{f"{field}_counter": COUNT for field in ("list", "option", "variant")},
    **{f"{field}_element": UPDATE for field in "list nested struct option variant map".split()},
    **dict.fromkeys("list_push groups_push string_append sorted_insert set_insert".split(), PUSH),
    **dict.fromkeys(["deque_rotate", "queue_rotate"], ROTATE + f"?1 * {GAP}"),
    "list_insert_first": f"INSERT INTO items VALUES (-1 - ?1, {ADDED})",
    "list_insert_middle": f"INSERT INTO items VALUES ({MIDDLE} + ?1, {ADDED})",
    "list_remove_first": f"DELETE FROM items WHERE id = ?1 * {GAP}",
    "list_remove_middle": f"DELETE FROM items WHERE id = ({{size}} / 2 + ?1) * {GAP}",
    "list_remove_last": f"DELETE FROM items WHERE id = ({{size}} - 1 - ?1) * {GAP}",
    "map_remove": f"DELETE FROM items WHERE id = {PLACE} * {GAP}",
}
# These visit every element on both sides.
SCANS = {
    **dict.fromkeys(["list_retain", "list_filter"], f"DELETE FROM items WHERE count = {PLACE}"),
    "list_sort": ROTATE + "(SELECT id FROM items ORDER BY count LIMIT 1)",
    **dict.fromkeys(["list_activate", "map_activate"], "SELECT count, name FROM items"),
}


def series(size: int) -> str:
    """Returns the start of a statement that can select the numbers `n` from `series`."""
    rest = f"SELECT n + 1 FROM series WHERE n < {size - 1}"
    return f"WITH RECURSIVE series (n) AS (VALUES (0) UNION ALL {rest})"


def remove_databases() -> None:
    for file in Path().glob("*.db*"):
        file.unlink()


@functools.cache
def items_table(size: int) -> str:
    statements = f"""PRAGMA journal_mode = WAL;
        CREATE TABLE counter AS SELECT 0 AS count;
        CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT, count INTEGER);
        {series(size)} INSERT INTO items SELECT n * {GAP}, {NOTE}, n FROM series"""
    run("sqlite3", f"items_{size}", statements)
    return f"items_{size}"


def compare_turns(bench: Bench) -> None:
    for kind, statement in (SMALL_CHANGES | SCANS).items():
        names = {f"grain.{kind}": "after"}
        if not kind.endswith("_activate"):
            names[f"undo.{kind}"] = "before"
        for size in SIZES if any(map(bench.is_selected, names)) else ():
            remove_databases()
            shutil.copy(items_table(size), "plain.db")
            run(janus(bench.build, "grains"), "--store", "store.db", kind, size, bench.millis)
            run(*peer("C++"), "turn", statement.format(size=size), bench.millis)
            for name, other in names.items():
                bench.record(name, size, {"Janus": take_result(name), "SQLite": take_result(other)})


class Sqlite:
    """The commands that work on a plain table, in the database that their first word names."""

    title = "sqlite"
    verification = "PRAGMA integrity_check"

    def new_database(self, name: str) -> str:
        return f"{name}.db"

    def server_seconds(self) -> float:
        return 0

    def shell(self, database: str) -> Command:
        return ["sqlite3", "-bail", database]

    def dump(self, database: str) -> Command:
        return ["sqlite3", database, ".dump"]

    def read_pages(self, database: str) -> Command:
        return [*peer("C++"), "page"]


class Postgres(Sqlite):
    title = "postgresql"
    verification = "CREATE EXTENSION amcheck; SELECT bt_index_check('accounts_pkey', true)"

    @functools.cached_property
    def _server(self) -> Postgresql:
        return Postgresql()

    def new_database(self, name: str) -> str:
        return str(self._server.new_database().url)

    def server_seconds(self) -> float:
        # A reading misses a backend that ends in the middle of it.
        return max(float(self._server.usage(None).cpu_seconds) for _ in range(2))

    def shell(self, database: str) -> Command:
        return ["psql", "-XqAt", "-v", "ON_ERROR_STOP=1", database]

    def dump(self, database: str) -> Command:
        return ["pg_dump", "--table", "accounts", database]

    def read_pages(self, database: str) -> Command:
        rows = "SELECT balance, owner FROM accounts ORDER BY balance, owner"
        return [*self.shell(database), "-v", "FETCH_COUNT=1000", "-c", rows]


def compare_commands_on(engine: Sqlite, bench: Bench, size: int) -> None:
    """Dumps a store and restores it to another, on which the later commands then work."""

    def measure(command: Command, source: str = "/dev/null", output: str = "output") -> Result:
        before = engine.server_seconds()
        result = timed(command, source, output)
        return Result(result.seconds + engine.server_seconds() - before, result.checksum)

    def sql(statements: str) -> Result:
        Path("statements").write_text(statements + ";")
        return measure(engine.shell(plain), source="statements")

    def record(name: str, own: Result, other: Result, checksum: str | None = None) -> None:
        """Compares the first number of each line, added up, or that with the given checksum."""
        own_sum, other_sum = (
            str(sum(map(int, re.findall(r"^\d+", text, re.MULTILINE))))
            for text in (own.checksum, checksum or other.checksum)
        )
        sides = {"Janus": Result(own.seconds, own_sum), "SQL": Result(other.seconds, other_sum)}
        bench.record(f"{engine.title}.{name}", size, sides)

    remove_databases()
    first, store, first_plain, plain = map(engine.new_database, ["a", "store", "b", "plain"])
    run(janus(bench.build, "grains"), "--store", first, "accounts", size)
    table = f"""CREATE TABLE accounts (owner text PRIMARY KEY, amount bigint, note text);
        {series(size)} INSERT INTO accounts SELECT 'owner ' || n, n * 7919 % {size}, {NOTE}
        FROM series;"""
    run(*engine.shell(first_plain), input=table)

    state: Command = [bench.build / "bin/janusc", "state"]
    dump = measure([*state, "dump", "--store", first], output="own.dump")
    plain_dump = measure(engine.dump(first_plain), output="plain.dump")
    restore = measure([*state, "restore", "own.dump", "--store", store])
    plain_restore = measure(engine.shell(plain), source="plain.dump")
    count = sql("SELECT count(*) FROM accounts").checksum
    record("dump", Result(dump.seconds, restore.checksum), plain_dump, count)
    record("restore", restore, plain_restore, count)
    record("verify", measure([*state, "verify", "--store", store]), sql(engine.verification), count)

    indexed: Command = [janus(bench.build, "indexed"), "--store", store]
    column = """ALTER TABLE accounts ADD balance bigint; UPDATE accounts SET balance = amount;
        CREATE INDEX by_balance ON accounts (balance, owner); SELECT max(balance) FROM accounts"""
    record("backfill", measure([*indexed, "backfill"]), sql(column))
    for database in store, plain:
        run(*engine.shell(database), input="VACUUM; ANALYZE;")  # as autovacuum would
    record("page", measure([*indexed, "page"]), measure(engine.read_pages(plain)))


def compare_commands(bench: Bench) -> None:
    for engine in Sqlite(), Postgres():
        commands = "dump", "restore", "verify", "backfill", "page"
        if any(bench.is_selected(f"{engine.title}.{command}") for command in commands):
            for size in SIZES:
                compare_commands_on(engine, bench, size)
