"""Checks a store on PostgreSQL as providers rent it out.

Such a server has change data capture, several schemas, few connections and hidden internals.
"""

from pathlib import Path

from nodes import ANY_PORT, configure, join
from postgresql import Server
from processes import Process, attempt, run, wait_until
from processes import expect, expect_equal, expect_output, expect_refusal

SOURCE = Path(__file__).with_suffix(".jan")
BANK = ["janusc", "run", SOURCE, "--"]
NODE = [*BANK, "--cluster=bank", "--listen", ANY_PORT]


def use(search_path, user="app"):
    configure(store=f"{server.url(user=user)}&options=-csearch_path%3D{search_path}")


def deposit(balance, command=NODE):
    return expect_output(f"balance {balance}\n", *command, input="\n")


def await_sessions(count, condition="usename = 'app'"):
    query = f"SELECT count(*) FROM pg_stat_activity WHERE {condition}"
    wait_until(lambda: server.sql(query) == str(count), f"{count} sessions have {condition}")


def check_publication():
    server.sql("CREATE PUBLICATION everything FOR ALL TABLES")
    use("public")
    expect("Janus cannot" not in deposit(1), "a server that hides nothing causes a warning")
    without_identity = """SELECT relname FROM pg_class
        WHERE relname LIKE 'janus%' AND relkind = 'r' AND relreplident <> 'f'
            AND oid NOT IN (SELECT indrelid FROM pg_index WHERE indisprimary)"""
    expect_equal(server.sql(without_identity), "")

    deposit(2)


def check_schemas():
    run(*BANK)  # Without a cluster, even a short program creates its indexes and its view.
    server.sql('CREATE SCHEMA "Staging" AUTHORIZATION app; CREATE SCHEMA closed')
    for first, reason in [
        ('"Staging"', "janus_format is in the schema 'public'"),
        ("Staging", "'staging', which does not exist"),
        ("closed", "'closed', which the user may not use"),
    ]:
        use(first + ",public")
        expect_refusal(reason, *BANK)
    use('"Staging"')
    deposit(1, BANK)
    use('"Staging",public')
    expect_refusal("janus_members is in the schema 'public'", *NODE)

    # Neither the program nor its script takes the view in `public` for its own.
    server.sql('DROP VIEW "Staging".accounts')
    deposit(2, BANK)
    server.sql('DROP VIEW "Staging".accounts')
    script = run("janusc", "schema", "sql", "postgresql", SOURCE)
    run(*server.psql(), input='SET search_path = "Staging", public;\n' + script)
    expect_equal(server.sql('SELECT balance FROM "Staging".accounts'), "2")
    use("$user,public")
    deposit(3)


def check_connections():
    # An open snapshot holds up the build of an index, so queries need a fourth connection.
    indexes = "SELECT indexname FROM pg_indexes WHERE schemaname = 'public'"
    index = server.sql(indexes + " AND indexname ~ 'balance' LIMIT 1")
    server.sql(f"DROP INDEX {index}")
    person = Process(server.psql(), "person.log", reads_input=True)
    person.send("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 'begun';")
    person.await_log("begun")
    node = join("builder", *NODE, reads_input=True)
    await_sessions(1, "wait_event = 'virtualxid'")
    node.send("")
    node.await_log("balance 4")
    person.kill()
    await_sessions(3)
    node.drain()

    await_sessions(0)
    server.sql("ALTER ROLE app CONNECTION LIMIT 3")
    node = join("limited", *NODE, reads_input=True)
    await_sessions(3)
    node.send("")
    node.await_log("balance 5")
    node.drain()
    server.sql("ALTER ROLE app CONNECTION LIMIT -1")


def check_internals():
    server.sql("REVOKE ALL ON FUNCTION pg_current_wal_lsn, pg_terminate_backend FROM PUBLIC")
    output = deposit(6, BANK)
    for warning in "cannot check whether a failover has happened", "cannot end the session":
        expect(warning in output, f"the warning `{warning}` is missing")
    server.sql("ALTER FUNCTION pg_walfile_name RENAME TO missing")
    server.sql("REVOKE ALL ON pg_stat_replication, pg_locks, pg_stat_activity FROM PUBLIC")
    node = join("blind", *NODE, reads_input=True)
    node.await_log("without pg_stat_replication")
    node.await_log("without pg_locks")
    report = attempt("janusc", "cluster", "doctor")
    expect("old snapshots cannot be checked" in report.stdout, report.stdout + report.stderr)
    node.send("")
    node.await_log("balance 7")
    node.drain()


server = Server().create()
with open(server.data / "postgresql.conf", "a") as settings:
    settings.write("wal_level = logical\n")
server.start().sql("CREATE USER app; GRANT CREATE ON SCHEMA public TO app")
check_publication()
check_schemas()
check_connections()
check_internals()
