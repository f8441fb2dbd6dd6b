"""A node that cannot write grains gets none, warnings stop no write, and `doctor` names both."""

import signal
from pathlib import Path

from nodes import ANY_PORT, configure, join, request
from postgresql import UNPRIVILEGED, Server, find_programs
from processes import Process, attempt, await_output, expect, expect_output, run, wait_until

PROGRAM = ["janusc", "run", Path(__file__).with_name("round_trips.jan"), "--"]
DOCTOR = ["janusc", "cluster", "doctor"]
GRAINS = range(12)


def start(name, user):
    options = ["--store", server.url(user=user), "--admin", ANY_PORT]
    return join(name, *PROGRAM, *options, reads_input=True)


def add_to_all(node, expected):
    for number in GRAINS:
        node.send(f"add grain-{number}")
        node.await_log(f"^add grain-{number} is {expected}$")


def is_ready(node):
    return request(node.admin_url() + "/readyz")[0] == "200 OK"


def check_missing_privilege():
    server.sql("CREATE USER weak; GRANT ALL ON ALL TABLES IN SCHEMA public TO weak")
    table = server.sql("SELECT name FROM janus_types WHERE type ~ 'Tally'")
    server.sql(f"REVOKE UPDATE ON {table} FROM weak")
    weak = start("weak", "weak")
    add_to_all(weak, 1)
    expect("weak" not in run("janusc", "cluster", "grains"), "the weak node has grains")
    expect(is_ready(healthy) and not is_ready(weak), "the readiness is wrong")
    report = expect_output("node 'weak' cannot activate the grains", *DOCTOR, code=1)
    expect("permission denied" in report, report)

    server.sql(f"GRANT UPDATE ON {table} TO weak")
    wait_until(lambda: is_ready(weak), "the repaired node is ready")
    await_output("no problems found", *DOCTOR)
    is_warned = "data_checksums is off" in attempt(*DOCTOR).stderr
    expect(is_warned == (server.sql("SHOW data_checksums") == "off"), "the warning is wrong")
    weak.drain()


def check_warning_of_trigger():
    server.sql(
        """CREATE FUNCTION complain() RETURNS trigger LANGUAGE plpgsql
            AS $$ BEGIN RAISE WARNING 'written'; RETURN NULL; END $$;
        CREATE TRIGGER complain AFTER UPDATE ON janus_grains
            FOR EACH ROW EXECUTE FUNCTION complain()"""
    )
    add_to_all(healthy, 2)
    expect(not healthy.logged("warned during a commit"), "a write was repeated")


def check_old_snapshots():
    person = Process(server.psql(), "person.log", reads_input=True)
    person.send("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 'begun';")
    person.await_log("begun")
    server.sql("SELECT pg_create_logical_replication_slot('forgotten', 'pgoutput')")
    server.sql("BEGIN; SELECT txid_current(); PREPARE TRANSACTION 'undecided'")
    use_ids = "DO $$ BEGIN FOR i IN 1..10000 LOOP PERFORM txid_current(); COMMIT; END LOOP; END $$"
    run(*server.psql(), input=f"SET synchronous_commit = off; {use_ids}")
    report = expect_output("an old snapshot", *DOCTOR, code=1)
    for holder in "(user janus, application psql)", "slot 'forgotten'", "transaction 'undecided'":
        expect(holder in report, report)
    person.kill()
    server.sql("ROLLBACK PREPARED 'undecided'")


def check_outage():
    server.process.signal(signal.SIGINT)
    server.process.wait()
    for command in "doctor", "status":
        expect_output("nothing is known about the nodes", "janusc", "cluster", command, code=1)


def check_wraparound():
    next_id = 2**31 - 39_000_000
    run(*UNPRIVILEGED, find_programs() / "pg_resetwal", "-x", next_id, server.data)
    run(*UNPRIVILEGED, "truncate", "-s", "256K", server.data / f"pg_xact/{next_id >> 20:04X}")
    server.start()
    healthy.await_log("the store is reachable again")
    add_to_all(healthy, 3)
    report = expect_output("approaches wraparound", *DOCTOR, code=1)
    expect("held back by the replication slot 'forgotten'" in report, report)


server = Server().create()
with open(server.data / "postgresql.conf", "a") as settings:
    settings.write("wal_level = logical\nmax_prepared_transactions = 1\nautovacuum = off\n")
server.start().sql("CREATE USER app; GRANT CREATE ON SCHEMA public TO app")
configure(cluster="shop", listen=ANY_PORT, store=server.url(user="app"))
healthy = start("healthy", "app")
check_missing_privilege()
check_warning_of_trigger()
check_old_snapshots()
check_outage()
check_wraparound()
