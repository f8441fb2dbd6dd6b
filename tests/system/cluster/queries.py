"""Checks queries and SQL views on both engines, with the tools and during a rolling upgrade."""

import os
import re
import shutil
from pathlib import Path

from nodes import ANY_PORT, Node, configure
from postgresql import Server
from processes import Skip, attempt, run, wait_until
from processes import expect, expect_equal, expect_output, expect_refusal

OLD, NEW, REVISED = (Path(folder, "queries.jan") for folder in ("old", "new", "revised"))
REDEFINED = Path("redefined", "queries.jan")
IN_CLUSTER = ["--cluster=shop", "--listen", ANY_PORT]
VERIFY = ["janusc", "state", "verify"]
INTACT = "10 intact, 0 unverified, 0 damaged"
RESULTS = """\
AccountRow { number: 3, city: "Rome", visits: 1 }
AccountRow { number: 6, city: "Rome", visits: 1 }
[6, 3, 7][5, 4, 2][1][]
text odd,pla,lon odd 6001
big lon,odd 18446744073709551615
real pla Spot { x: 1, y: 2 }
small odd pla,lon
tier odd odd
seen lon
long lon lon lon 000"""


def program(version):
    return ["janusc", "run", version, "--"]


def save_versions():
    old = Path(__file__).with_name("queries.jan").read_text()
    new = re.sub(".* //old\n", "", old).replace("//next ", "")
    revised = old.replace('\n@view("accounts")', '\n@revision(2) @view("accounts")')
    step = "migrate from 1 to 2 do end\n    "
    revised = revised.replace("@index var city", step + "@index var city")
    redefined = new.replace("@index var city: String", '@index var city: String := "Nowhere"')
    for path, text in (OLD, old), (NEW, new), (REVISED, revised), (REDEFINED, redefined):
        path.parent.mkdir()
        path.write_text(text)
    run(*program(NEW), "--print-config")  # compiles it before the load competes for the CPU


def check_schema_commands():
    diff = ["janusc", "schema", "diff"]
    note = "note: queries.Account.balance: gets a new index; `by_balance` fails with NotReady"
    expect("city" not in expect_output(note, *diff, OLD, NEW), "an unchanged index is reported")
    expect_output("balance: is no longer in the SQL view", *diff, NEW, OLD)
    expect("NotReady" not in run(*diff, OLD, REVISED), "a revision alone rebuilds the indexes")
    expect("old nodes" not in expect_output("NotReady", *diff, NEW, REDEFINED), "old nodes fail")
    expect_refusal("usage: janusc schema sql", "janusc", "schema", "sql", "oracle", OLD)


def check_results(shell):
    """Here and below, `shell` is the command that executes SQL in the current store."""
    run(*program(OLD), "write")
    expect_equal(run(*program(OLD), "read"), RESULTS)
    query = "SELECT city, sum(visits) FROM accounts GROUP BY 1 ORDER BY 1"
    expect_equal(run(*shell, input=query), "Oslo|5\nRome|2")
    query = "SELECT text, big, real, small, tier FROM samples WHERE name = 'odd' AND is_set"
    expect_equal(run(*shell, input=query), "a\ufffdb|18446744073709551615|||Premium")
    query = "SELECT substr(CAST(seen AS text), 1, 21) FROM samples WHERE name = 'plain'"
    expect_equal(run(*shell, input=query), "1970-01-01 00:00:01.5")
    expect(attempt(*shell, input="DELETE FROM accounts").returncode != 0, "the view is writable")
    expect_output(INTACT, *VERIFY)


def check_tools(shell, engine, table, json_type):
    fields = "CAST(indexed_fields AS text)"

    def sql(statement):
        return run(*shell, input=statement)

    def check_damage_is_found(new_fields, rows="true", problem="queries see a wrong value for"):
        sql(f"UPDATE {table} SET indexed_fields = CAST({new_fields} AS {json_type}) WHERE {rows}")
        expect_output(f"queries.Account [3]: {problem} `city`", *VERIFY, code=1)

    def check_unfilled(rows):
        query = f"SELECT count(city) FROM accounts WHERE {rows}"
        expect_output("is not filled yet", *shell, input=query, code=None)

    def check_backfill():
        expect_output('AccountRow { number: 6, city: "Rome", visits: 1 }', *program(OLD), "read")
        expect_equal(sql("SELECT number FROM accounts WHERE city = 'Bern'"), "3")
        expect_output(INTACT, *VERIFY)

    check_damage_is_found(f"replace({fields}, 'Rome', 'Roma')")
    Path("store.dump").write_text(run("janusc", "state", "dump") + "\n")
    run("janusc", "state", "set", "queries.Account", 3, "city", '"Bern"')
    run("janusc", "state", "rm", "queries.Account", 6)
    check_unfilled("city = 'Bern'")
    expect_output("1 restored", "janusc", "state", "restore", "store.dump")
    check_backfill()

    # These columns are those of a row whose backfill has failed.
    failed = f"""replace(replace(replace({fields}, ' ', ''), '":0,', '":1,'), '"city:', '"x:')"""
    check_damage_is_found(failed, f"{fields} LIKE '%Bern%'", "the program cannot compute")

    accounts = "type = 'queries.Account' AND indexed_fields <> '{}'"
    sql(f"UPDATE {table} SET indexed_fields = NULL, plain_fields = NULL WHERE {accounts}")
    check_unfilled("true")
    check_backfill()

    script = run("janusc", "schema", "sql", engine, OLD)
    sql("DROP VIEW accounts; CREATE VIEW accounts AS SELECT 'mine' AS owner")
    expect_output("has another table or SQL view of that name", *shell, input=script, code=None)
    expect_equal(sql("SELECT owner FROM accounts"), "mine")
    sql("DROP VIEW accounts")
    sql(script)
    expect_equal(sql("SELECT count(*) FROM accounts"), "7")


def start_moving(name, version, account):
    node = Node(name, *program(version), *IN_CLUSTER, "move", account)
    node.await_log("moving")
    return node


def check_upgrade(shell, index_query):
    """The accounts 1 to 7 are never activated, so only the backfill can index their balances."""
    nodes = {"a": start_moving("a", OLD, 101), "b": start_moving("b", OLD, 102)}
    for name, account in ("a", 103), ("b", 104):
        expect(not nodes[name].logged("stopped"), f"a call or a query has failed on node {name}")
        nodes[name].drain()
        nodes[name] = start_moving(name, NEW, account)
    total = "SELECT sum(balance) FROM accounts"
    wait_until(lambda: attempt(*shell, input=total).stdout == "280\n", "the view has the column")
    expect_output("[3, 4, 5, 6]", *program(NEW), *IN_CLUSTER, "rich")
    indexes = run(*shell, input=index_query)
    expect(re.search("janus_[0-9a-f]+_balance_", indexes), "the index on balance is missing")
    for node in nodes.values():
        node.drain()
    expect_output("0 damaged", *VERIFY)


def check_changed_initial_value():
    """The old node keeps serving. The new one waits for the rows that a backfill has computed."""
    old = start_moving("old", NEW, 101)
    new = Node("new", *program(REDEFINED), *IN_CLUSTER, "await")
    new.await_log("NotReady")
    expect(old.is_running() and not old.logged("stopped"), "a query has failed on the old node")
    old.drain()
    new.await_log("ready: 5")
    new.kill()


if not shutil.which("sqlite3"):
    raise Skip("sqlite3 is not installed")
configure(store="shop.db")
save_versions()
check_schema_commands()

sqlite = ["sqlite3", "-bail", "-cmd", ".timeout 10000", "shop.db"]
check_results(sqlite)
accounts = run(*sqlite, "SELECT name FROM janus_types WHERE type = 'queries.Account'")
check_tools(sqlite, "sqlite", accounts, "text")
check_upgrade(sqlite, "SELECT name FROM sqlite_master")
check_changed_initial_value()

server = Server().create().start()
os.environ["PGTZ"] = "UTC"
configure(store=server.url())
check_results(server.psql())
check_tools(server.psql(), "postgresql", "janus_grains", "jsonb")
check_upgrade(server.psql(), "SELECT indexname FROM pg_indexes")
check_changed_initial_value()

for encoding in "LATIN1", "SQL_ASCII":
    server.sql(f"CREATE DATABASE in_{encoding} ENCODING '{encoding}' TEMPLATE template0")
configure(store=server.url("in_latin1"))
reason = "its encoding is LATIN1, but `@index` and `@column` need UTF8"
expect_refusal(reason, *program(OLD), "write")
configure(store=server.url("in_sql_ascii"))
check_results(server.psql("in_sql_ascii"))
