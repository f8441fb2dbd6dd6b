"""Tests Janus on real Citus. `./dev test citus [SCENARIO...]` runs it in a private network."""

import itertools
import json
import os
import random
import re
import runpy
import shutil
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

HERE = Path(__file__).parent
sys.path += [str(HERE.parent / "faults"), str(HERE)]  # both folders have `scenarios`

import postgresql
from citus import Citus, Schema
from lab import Lab, Settings
from network import SUBNET, Network
from nodes import configure, fetch, request
from processes import Process, attempt, await_output, run, wait_until
from processes import expect, expect_equal, expect_output, expect_refusal
from scenarios.tables import check_tables
from services import Adder, Load, Payer, Service

COUNTERS = range(200)
FEATURE_TESTS = [["cluster/posts", "3"], ["workflows/orders", "3"]]
FEATURE_TESTS += [["cluster/queries"], ["cluster/purge"], ["cluster/repair"]]
FEATURE_TESTS += [["cluster/damage", "citus"]]
FEATURE_TESTS += [["cluster/deleted_values"]]


def numbers_on(service, worker):
    """Returns the counters whose rows the worker has."""
    shards = ", ".join(service.schema.shards_of(worker))
    rows = service.schema.sql(
        "SELECT indexed_fields, get_shard_id_for_distribution_column('janus_grains', bucket)"
        f" IN ({shards}) FROM janus_grains WHERE type = 'counters.Counter'"
    )
    return {
        json.loads(fields)["number:int:1"]
        for fields, is_there in (row.split("|") for row in rows.splitlines())
        if is_there == "t"
    }


def cut_off(lab, server):
    """Drops all packets between the server and the nodes, which are at the bridge's address."""
    rule = f"add rule ip lab input ip saddr {SUBNET}.1 drop\n"
    run(*lab.network.prefix(server.name), "nft", "-f", "-", input=rule)


def conformance(lab):
    """The store's tests pass while no worker can open a connection to another server."""
    names = [server.name for server in (lab.citus.coordinator, *lab.citus.workers)]
    lab.network.block(names[1:], names, "tcp dport 5432 reject with tcp reset")
    lab.citus.sql("ALTER ROLE app SET citus.shard_count = 6")
    url = lab.citus.coordinator.url(user="app")
    # The two excluded tests kill their server.
    tests = ["*PostgresqlBuckets", "~the write_id of a row*", "~an outage fails*"]
    done = attempt("grains_tests", *tests, env={"JANUS_TEST_CITUS": url})
    expect(done.returncode == 0, done.stdout + done.stderr)
    print(" ", done.stdout.strip().splitlines()[-1])
    lab.citus.sql("ALTER ROLE app RESET citus.shard_count")
    lab.network.heal()


def features(lab):
    """The tests of posts, keys, workflows, queries, views, the purge and the tools pass."""

    class Store(Schema):
        """Takes the place of a plain server. Any other database has no Citus."""

        def __init__(self, *_):
            super().__init__(lab.citus)

        create = start = lambda self: self

        def url(self, database=None):
            return lab.citus.coordinator.url(database) if database else super().url()

    lab.citus.sql("ALTER ROLE app CREATEDB; ALTER ROLE app SET citus.shard_count = 8")
    plain, postgresql.Server = postgresql.Server, Store
    for test, *arguments in FEATURE_TESTS:
        if not re.search(os.environ.get("FEATURES", ""), test):
            continue
        os.mkdir(folder := test.replace("/", "_"))
        os.chdir(folder)
        sys.argv = [test, *arguments, "postgresql"]
        with mock.patch.dict(os.environ):  # the options of one test must not reach the next
            runpy.run_path(str(HERE.parent / f"{test}.py"))
        os.chdir("..")
        print(f"  {test} has passed")
    postgresql.Server = plain
    lab.citus.sql("ALTER ROLE app RESET citus.shard_count")


def bad_input(lab):
    """Each unsafe setup is explained, and loses nothing."""
    citus, worker = lab.citus, lab.citus.workers[0]
    with Service(lab, "counters", count=1) as service:
        adder = Adder(service, COUNTERS)
        for number in range(30):
            adder.add(number)
        url = service.schema.url(worker)
        expect_refusal("Name the coordinator", "./counters", "--store", url, 0)

        number = min(numbers_on(service, worker))
        standby = citus.add_standby(worker, is_synchronous=False)
        message = f"the worker {worker.host}:5432: it has a standby, but commits do not wait"
        service.nodes[0].kill()
        expect_refusal(message, "./counters", 0)
        standby.kill()
        standbys = "SELECT count(*) FROM pg_stat_replication"
        wait_until(lambda: worker.sql(standbys) == "0", "the standby is gone")

        # While Citus copies a shard, it keeps such a sender without a slot.
        sender = [*worker.psql()[:-1], worker.url() + "&replication=database"]
        sender = Process(sender, "sender.log", reads_input=True)
        wait_until(lambda: worker.sql(standbys) == "1", "the logical sender is connected")
        service.start(0)
        adder.add(number)
        sender.kill()

        calls = ["undistribute_table('{}')"]
        calls += ["alter_distributed_table('{}', shard_count => 4, cascade_to_colocated => true)"]
        for table in "janus_grains", "janus_changes", "janus_processes":
            for call in calls:
                command = [*service.schema.psql(), "-c", "SELECT " + call.format(table)]
                expect("identity column" in attempt(*command).stderr, f"{call} was not refused")

        lock = Process(service.schema.psql(), "lock.log", reads_input=True)
        lock.send("BEGIN; UPDATE janus_grains SET etag = etag;", r"\warn locked")
        lock.await_log("locked")
        expect("cannot be paused" in attempt("janusc", "state", "dump").stderr, "no reason given")
        lock.kill()
        service.nodes[0].kill()

        cut_off(lab, worker)
        service.start(0).await_log(f"the worker {worker.host}:5432: .* Its grains wait")
        lab.network.heal()
        wait_until(lambda: service.call("top")[0] == 200, "queries work")
        adder.add(number)
        adder.check_store()


def settings(lab):
    """The defaults of a role do not change the store's tables."""
    unusual = ["citus.shard_replication_factor = 2", "citus.use_citus_managed_tables = on"]
    for setting in unusual:
        lab.citus.sql("ALTER ROLE app SET " + setting)
    with Service(lab, "counters", count=2) as service:
        Adder(service, COUNTERS).add(1)
        service.nodes[0].kill()
        service.start(0)
    lab.citus.sql("ALTER ROLE app RESET ALL")

    schema = Schema(lab.citus)
    lab.citus.sql(f"SELECT citus_schema_distribute('{schema.name}')")
    expect_refusal("distributed as a whole", "./counters", "--store", schema.url(), 0)


def distributed_by_hand(lab):
    """A store without buckets is refused once it is distributed, even under a running node."""
    schema = Schema(lab.citus)
    plain = postgresql.Server("plain_by_hand").create().start()
    with Service(lab, "counters", count=1, url=plain.url()):
        pass
    tables = run("pg_dump", "--no-owner", "--no-comments", plain.url())
    run(*schema.psql(), input=tables.replace("public.", schema.name + "."))
    plain.kill()
    with Service(lab, "counters", count=1, url=schema.url()) as service:
        service.schema = schema
        adder = Adder(service, COUNTERS, timeout=100)
        for number in range(20):
            adder.add(number)
        # Citus may choose this statement as the victim of a deadlock with the node's requests.
        distribute = "SELECT create_distributed_table('janus_grains', 'key'), 'distributed'"
        await_output("|distributed", *schema.psql(), "-c", distribute)
        stored = schema.sql("SELECT sum(etag) FROM janus_grains")
        statuses = [service.call(f"add?n={number}&amount=100")[0] for number in range(15, 25)]
        expect(200 not in statuses, "a write to the distributed table was acknowledged")
        service.nodes[0].await_log("janus_grains was distributed by hand")
        expect_equal(schema.sql("SELECT sum(etag) FROM janus_grains"), stored)
        expect_refusal("janus_grains was distributed by hand", "./counters", 0)
        schema.sql("SELECT undistribute_table('janus_grains')")
        wait_until(lambda: not service.nodes[0].is_running() or service.call("top")[0] == 200, "ok")
        service.nodes[0].kill()
        service.start(0)
        adder.add(0)
        adder.check_store(unsure=range(15, 25))


def dead_worker(lab):
    """A worker that is dead or frozen stops only its own grains, and ends no lease."""
    worker = lab.citus.workers[1]
    with Service(lab, "counters") as service:
        everyone = Adder(service, COUNTERS)
        for number in COUNTERS:
            everyone.add(number)
        lost = numbers_on(service, worker)
        living = sorted(set(COUNTERS) - lost)
        for name, stop, resume in (
            ("frozen", worker.process.freeze, worker.process.resume),
            ("killed", worker.kill, worker.start),
        ):
            adder = Adder(service, living)
            knock = lambda: service.call(f"add?n={random.choice(list(lost))}&amount=300")
            with Load(adder.add) as load, Load(knock, pause=0.05):
                stop()
                stopped = time.monotonic()
                wait_until(lambda: time.monotonic() > stopped + 25, "every timeout has passed")
                expect(knock()[0] != 200, "a grain of the worker has replied")
                service.expect_no_eviction()
                resume()
                # Each node reconnects in its own time.
                are_back = lambda: all(knock()[0] == 200 for _ in range(30))
                wait_until(are_back, "the worker's grains are back")
            everyone.added += adder.added
            print(f"  {name}: the slowest of {load.steps} other calls took {adder.slowest:.2f} s")
            expect(adder.slowest < 2.5, "a call has waited for the dead worker's timeout")
        everyone.added = {number: everyone.added[number] for number in living}
        everyone.check_store()

        # Only the scan can find these reminders, because their nodes are gone.
        with ThreadPoolExecutor(20) as threads:
            list(threads.map(service.fetch, [f"remind?n={n}&amount=20000" for n in COUNTERS]))
        for node in service.nodes.values():
            node.kill()
        worker.process.freeze()
        nodes = [service.start(0), service.start(1)]
        fired = lambda: {int(n) for node in nodes for n in node.logged(r"^fired (\d+)")}
        wait_until(lambda: fired() >= set(living), "the other workers' reminders have fired")
        worker.process.resume()
        wait_until(lambda: fired() >= set(COUNTERS), "all reminders have fired")


def partial_reach(lab):
    """A node that cannot log in to a worker gets none of its grains, and gives up those it has."""
    citus, worker = lab.citus, lab.citus.workers[0]
    rules = worker.data / "pg_hba.conf"
    usual_rules = rules.read_text()

    def admit_second_node(is_admitted):
        rules.write_text(("" if is_admitted else "host all second all reject\n") + usual_rules)
        worker.sql("SELECT pg_reload_conf()")
        if not is_admitted:
            sessions = "FROM pg_stat_activity WHERE usename = 'second'"
            worker.sql(f"SELECT pg_terminate_backend(pid) {sessions}")

    def is_ready():
        return request("http://127.0.0.1:9091/readyz")[0] == "200 OK"

    citus.sql("CREATE ROLE second LOGIN; GRANT app TO second")
    with Service(lab, "counters", count=1) as service:
        adder = Adder(service, COUNTERS, timeout=60)
        adder.add(0)
        await_output("no problems found", "janusc", "cluster", "doctor")  # all proofs have ended
        admit_second_node(False)
        url = service.schema.url().replace("user=app", "user=second")
        second = service.start(1, "--store", url, "--admin=127.0.0.1:9091")
        for number in COUNTERS:
            adder.add(number)
        expect(not is_ready(), "the node is ready")
        expect_output("node 'n1' cannot activate", "janusc", "cluster", "doctor", code=1)

        admit_second_node(True)
        await_output("no problems found", "janusc", "cluster", "doctor")
        expect(is_ready(), "the repaired node is not ready")
        number = min(numbers_on(service, worker))
        run("janusc", "cluster", "migrate", "counters.Counter", number, "n1")
        admit_second_node(False)
        second.await_log("drops its grains and joins again")
        wait_until(lambda: len(second.logged("this node 'n1' is up")) == 2, "it has joined again")
        for number in COUNTERS:
            adder.add(number)
        adder.check_store()
        admit_second_node(True)

        worker.kill()
        outage = f"the worker {worker.host}:5432 is out of reach"
        expect_output(outage, "janusc", "cluster", "doctor", code=1)
        expect("shop" in expect_output(outage, "janusc", "cluster", "status"), "no status")
        worker.start()


def new_type(lab):
    """The creation of another type's table delays no grain."""
    with Service(lab, "counters", count=1) as service:
        adder = Adder(service, COUNTERS)
        adder.add(0)
        creator = Process(service.schema.psql(), "creator.log", reads_input=True)
        creation = "INSERT INTO janus_types VALUES ('other', 'janus_grains_other');"
        creator.send("BEGIN;", creation, r"\warn created")
        creator.await_log("created")
        for number in range(40):
            adder.add(number)
        expect(not creator.logged("ERROR"), "the table was not created")
        creator.kill()
        adder.check_store()


def forwarded_write(lab):
    """A node with an outdated map commits nothing on a shard's former worker."""
    source, target = lab.citus.workers[:2]
    with Service(lab, "counters", count=1) as service:
        adder = Adder(service, COUNTERS)
        for number in COUNTERS:
            adder.add(number)
        before = numbers_on(service, source)
        lock = Process(service.schema.psql(), "lock.log", reads_input=True)
        lock.send("BEGIN; LOCK janus_buckets;", r"\warn locked")  # hides the map from the node
        lock.await_log("locked")
        lab.citus.sql(service.schema.move_shard_sql(source, target))
        number = min(before - numbers_on(service, source))
        expect(service.call(f"add?n={number}&amount=2000")[0] != 200, "the write has succeeded")
        adder.check_store()
        lock.kill()
        adder.added[number] += 1
        count = f"SELECT count FROM counters WHERE number = {number}"
        wait_until(lambda: service.schema.sql(count) == "2", "the write has been repeated")
        adder.add(number)
        adder.check_store()


def restored_worker(lab):
    """A node exits if one worker is set back to a snapshot of its disk."""
    worker = lab.citus.workers[0]
    with Service(lab, "counters", count=1) as service:
        Adder(service, COUNTERS).add(1)
        worker.kill()
        run("cp", "-a", worker.data, "snapshot")
        shards = ", ".join(service.schema.shards_of(worker.start()))
        query = (
            "SELECT max(count) FROM janus_processes"
            f" WHERE get_shard_id_for_distribution_column('janus_grains', bucket) IN ({shards})"
        )
        counter = lambda: int(service.schema.sql(query))
        saved = counter()
        wait_until(lambda: counter() > saved + 1, "the node has raised the worker's counter")
        worker.kill()
        shutil.rmtree(worker.data)
        Path("snapshot").rename(worker.data)
        worker.start()
        service.nodes[0].await_log("was replaced or set back")
        service.nodes[0].expect_exit(1)


def copied_coordinator(lab):
    """A copy of the coordinator is refused, until it is declared to be the coordinator."""
    citus = lab.citus
    with Service(lab, "counters", count=1) as service:
        adder = Adder(service, COUNTERS)
        adder.add(1)
        copy = citus.add_standby(citus.coordinator, is_synchronous=False)
        copy.promote()
        url = service.schema.url(copy)
        for command in ["./counters", 0], ["janusc", "cluster", "reset"], ["janusc", "state", "ls"]:
            expect_refusal("may be a copy of the coordinator", *command, env={"JANUS_STORE": url})
        adder.add(1)
        service.nodes[0].kill()
        citus.coordinator.kill()
        expect_refusal("citus_set_coordinator_host", "./counters", "--store", url, 0)

        citus.coordinator = copy
        citus.sql(f"SELECT citus_set_coordinator_host('{copy.host}', 5432)")
        synced = "SELECT bool_and(metadatasynced) FROM pg_dist_node"
        wait_until(lambda: citus.sql(synced) == "t", "all workers know the new address")
        configure(store=url)
        run("janusc", "cluster", "reset")
        service.start(0)
        adder.add(1)
        adder.check_store()


def failover(lab):
    """A worker's failover to a synchronous standby loses no write."""
    worker = lab.citus.workers[2]
    standby = lab.citus.add_standby(worker, is_synchronous=True)
    with Service(lab, "wallet") as service:
        payer = Payer(service)
        with Load(payer.pay, threads=8) as load:
            lab.citus.fail_over(worker, standby)
            load.await_steps(200)
        payer.check_store()
        service.expect_no_eviction()


def rebalance(lab):
    """Adding a worker and rebalancing under load fails no call."""
    with Service(lab, "counters") as service:
        adder = Adder(service, COUNTERS, timeout=5)  # the default of an ask
        with Load(adder.add, threads=8) as load:
            added = lab.citus.add_worker()
            lab.citus.sql("SELECT citus_rebalance_start()")
            lab.citus.sql("SELECT citus_rebalance_wait()")
            load.await_steps()
        adder.check_store()
        moved = len(service.schema.shards_of(added))
        expect(moved >= 6, f"only {moved} shards have moved")
        print(f"  {moved} shards moved; the slowest of {load.steps} calls: {adder.slowest:.2f} s")


def split_shard(lab):
    """A store keeps working after Citus has split one of its shards."""
    with Service(lab, "counters", count=1) as service:
        adder = Adder(service, COUNTERS)
        for number in COUNTERS:
            adder.add(number)
        lab.citus.sql(
            f"SELECT isolate_tenant_to_new_shard('{service.schema.name}.janus_grains', 0,"
            " 'CASCADE', 'block_writes')"
        )
        for number in COUNTERS:
            adder.add(number)
        service.nodes[0].kill()
        service.start(0)
        adder.add(0)
        adder.check_store()


def rows_read(lab, service):
    """Ends the node and its sessions, which publishes their statistics."""
    service.nodes[0].kill()
    query = (
        "SET citus.override_table_visibility = off; SELECT sum(seq_tup_read + idx_tup_fetch)"
        f" FROM pg_stat_user_tables WHERE schemaname = '{service.schema.name}'"
    )
    sessions = "SELECT count(*) FROM pg_stat_activity WHERE usename = 'app'"
    workers = lab.citus.workers
    wait_until(lambda: all(one.sql(sessions) == "0" for one in workers), "the sessions have ended")
    return sum(int(one.sql(query)) for one in workers)


def restore(lab):
    """A dump moves a service from one server to Citus."""
    plain = postgresql.Server("plain").create().start()
    with Service(lab, "counters", count=1, url=plain.url()) as service:
        service.fetch("fill?n=1&amount=12000")
        Path("counters.dump").write_text(run("janusc", "state", "dump") + "\n")
    plain.kill()
    with Service(lab, "counters", count=0) as service:
        command = "janusc", "state", "restore", "counters.dump"
        first = Process(command, "restore.log")
        count = "SELECT count(*) FROM janus_grains WHERE bytes IS NOT NULL"

        def has_rows():
            found = attempt("psql", "-XAtc", count, service.schema.url()).stdout
            return int(found or 0) > 0

        wait_until(has_rows, "the restore has written grains")
        first.kill()
        expect_refusal("its restore is unfinished", "janusc", "state", "verify")
        output = expect_output(" restored", *command)
        expect("restoring: 12" in output, "the restore has shown no progress")
        service.start(0)
        expect_equal(service.fetch("add?n=777&amount=5000"), "778")
        started = time.monotonic()
        wait_until(lambda: '"number":12000' in service.call("top")[1], "the index is filled")
        print(f"  the index of 12,000 rows was filled in {time.monotonic() - started:.1f} s")
        service.nodes[0].kill()
        expect_output("12000 intact", "janusc", "state", "verify")


def paging(lab):
    """A page of a query reads only the beginning of the index in each shard."""
    with Service(lab, "counters", count=1) as service:
        service.await_view("counters")
        service.fetch("fill?n=1&amount=1500")
        wait_until(lambda: '"number":1500' in service.call("top")[1], "the query works")
        before = rows_read(lab, service)
        service.start(0)
        for _ in range(10):
            service.fetch("top")
        read = rows_read(lab, service) - before
        expect(read < 7500, f"10 queries for three rows have read {read} rows")


def indexes(lab):
    """Compound queries and counts span the workers, and `@atomic` and `@unique` are refused."""
    unique = (HERE.parent / "cluster/unique_values.jan").read_text()
    indexed = unique.replace("@unique var", "@index var").replace("@atomic", "")
    for name, text in ("unique", unique), ("indexed", indexed):
        Path(f"{name}_users.jan").write_text(text)
        run("janusc", "build", f"{name}_users.jan", "-o", f"{name}_users")
    schema = Schema(lab.citus)
    configure(store=schema.url())
    refusal = expect_refusal("Rename in an `@atomic` arm", "./unique_users")
    expect("instead of `enlist`" in refusal and "instead of `@unique`" in refusal, refusal)

    node = Process(["./indexed_users"], "users.log")
    url = "http://127.0.0.1:" + node.await_log(r"serving on (\d+)")
    get = lambda path: json.loads(fetch(f"{url}/{path}"))
    wait_until(lambda: schema.sql("SELECT to_regclass('users')"), "the indexes and the view exist")
    for user in range(12):
        expect_equal(get(f"rename?user={user}&name={'bob' if user % 3 else 'ann'}"), "done")
        for _ in range(user):
            expect_equal(get(f"visit?user={user}"), "done")
    expect_equal(get("visitors"), f"{list(range(11, 0, -1))} of 12")
    # PostgreSQL plans a prepared statement differently from its sixth use on.
    for name, count in [("ann", "4"), ("bob", "8"), ("cy", "0")] * 3:
        expect_equal(get(f"count?name={name}"), count)
    node.kill()


def lookups(lab):
    """A batch reads only its own rows, although new and moved shards have no statistics."""
    lab.citus.sql("ALTER ROLE app SET citus.shard_count = 3")
    with Service(lab, "counters", count=1) as service:
        service.await_view("counters")
        table = service.schema.sql("SELECT name FROM janus_types")
        service.schema.sql(f"ALTER TABLE {table} SET (autovacuum_enabled = off)")
        service.fetch("fill?n=1&amount=6000")
        read = rows_read(lab, service)
        expect(read < 60_000, f"6,000 new grains have read {read} rows")
    lab.citus.sql("ALTER ROLE app RESET citus.shard_count")


def dump(lab):
    """A dump is consistent across the workers."""
    # Each call begins after the previous one has ended, so at any one moment no counter is ahead of
    # an earlier one, and none is more than one behind the first.
    with Service(lab, "counters", count=1) as service:
        adder = Adder(service, [])
        numbers = itertools.cycle(range(1, 40, 2))
        with Load(lambda: adder.add(next(numbers)), threads=1, pause=0):
            dumps = [run("janusc", "state", "dump") for _ in range(10)]
    for index, text in enumerate(dumps):
        Path("counters.dump").write_text(text + "\n")
        configure(store=f"copy{index}.db")
        run("janusc", "state", "restore", "counters.dump")
        get = lambda number: run("janusc", "state", "get", "counters.Counter", number, "--json")
        counts = [int(re.search(r'"count":(\d+)', get(number))[1]) for number in range(1, 40, 2)]
        is_consistent = counts == sorted(counts, reverse=True) and counts[0] - counts[-1] <= 1
        expect(is_consistent, f"no moment had the counts {counts}")


def dump_in_deadlock(lab):
    """A dump tries again if Citus cancels its lock to end a deadlock."""
    worker = lab.citus.workers[-1]

    def set_detection_factor(value):
        worker.sql(f"ALTER SYSTEM SET citus.distributed_deadlock_detection_factor = {value}")
        worker.sql("SELECT pg_reload_conf()")

    # Each server of Citus 14.0.1 looks for deadlocks, and cancels only a transaction that began on
    # it. The dump's begins on the coordinator, so the worker must not look.
    set_detection_factor(-1)
    with Service(lab, "counters", count=1) as service:
        Adder(service, []).add(1)
        writer = Process(service.schema.psql(worker), "writer.log", reads_input=True)
        writer.send("BEGIN; SELECT count(*) FROM janus_grains;")
        writer.send("UPDATE janus_grains SET etag = etag WHERE false;", r"\warn locked")
        writer.await_log("locked")
        dump = Process(["janusc", "state", "dump"], "dump.log", stdout="counters.dump")
        waiting = "SELECT count(*) > 0 FROM pg_locks WHERE NOT granted AND mode = 'ExclusiveLock'"
        wait_until(lambda: worker.sql(waiting) == "t", "the dump waits for the writer", interval=0)
        writer.send("LOCK janus_grains IN ROW EXCLUSIVE MODE; COMMIT;", r"\warn committed")
        writer.await_log("committed")
        dump.expect_exit()
        expect("counters.Counter" in Path("counters.dump").read_text(), "the dump has no counter")
    set_detection_factor("DEFAULT")


def upgrade(lab):
    """A rehearsal reads all workers, and a query shows a renamed grain once."""
    old = (HERE / "counters.jan").read_text()
    new = old.replace("Counter(", "Tally(").replace("Counter.by_", "Tally.by_")
    rename = '@name("counters.Counter") @view'
    for folder, text in ("old", old), ("new", new.replace("@view", rename)):
        os.mkdir(folder)
        Path(folder, "counters.jan").write_text(text)
    run("janusc", "build", "new/counters.jan", "-o", "renamed")
    with Service(lab, "counters", count=1) as service:
        service.fetch("fill?n=1&amount=500")
        rehearse = ["janusc", "test", "--upgrade-from", "old", "--seeds", 1, "new/counters.jan"]
        report = expect_output("rollback passed", *rehearse, "--store", service.schema.url())
        grains = int(re.search(r"grains: (\d+)", report)[1])
        expect(grains >= 2 * 500, f"the upgrade and the rollback have seen {grains} grains in all")
        service.nodes[0].drain()
        service.program = "renamed"
        service.start(0)
        service.fetch("add?n=500&amount=5000")
        top = lambda: re.findall(r'"count":(\d+)', service.call("top")[1])
        wait_until(lambda: top() == ["501", "499", "498"], "the query shows the new row alone")
        view = lambda: service.schema.sql("SELECT count(*), max(count) FROM counters")
        wait_until(lambda: view() == "500|501", "the view shows the new count")
        service.nodes[0].kill()
        service.schema.sql("DROP VIEW counters")
        script = run("janusc", "schema", "sql", "postgresql", "new/counters.jan")
        run(*service.schema.psql(), input=script)
        expect_equal(view(), "500|501")


def wallet(lab):
    """The wallet is right after kills, a failover, a partition and a kill during a shard move."""
    citus = lab.citus
    kills = int(os.environ.get("KILLS", 100))
    standby = citus.add_standby(citus.workers[0], is_synchronous=True)
    with Service(lab, "wallet", count=3) as service:

        def restart(number):
            service.nodes[number].crash()
            service.start(number)

        payer = Payer(service)
        with Load(payer.pay, threads=6, pause=0.05) as load:
            for kill in range(kills):
                restart(kill % 3)
                load.await_steps(10)

            citus.fail_over(citus.workers[0], standby)
            load.await_steps()

            cut_off(lab, citus.workers[1])
            wait_until(
                lambda: any(node.logged("has not responded") for node in service.nodes.values()),
                "a node has given up on the worker",
            )
            lab.network.heal()
            load.await_steps()

            source, target = citus.workers[1:3]
            for kill in lambda: restart(0), lambda: (target.kill(), target.start()):
                statement = service.schema.move_shard_sql(source, target)
                move = Process([*citus.coordinator.psql(), "-c", statement], "move.log")
                is_moving = "SELECT count(*) > 0 FROM pg_replication_slots"
                wait_until(lambda: source.sql(is_moving) == "t", "the move has begun", interval=0)
                expect(move.is_running(), "the move has ended before the kill")
                kill()
                move.wait()
                load.await_steps()
                citus.sql("CALL citus_cleanup_orphaned_resources()")
        payer.check_store()
        expect_equal(service.schema.sql("SELECT sum(balance) FROM accounts"), "6000")
        print(f"  all balances are right after {kills} kills and {payer.transfers} transfers")


def tables(lab):
    """The fault lab's scenario for tables passes, without its transactions."""
    citus, schema = lab.citus, Schema(lab.citus)
    source = (HERE.parent / "faults/tables.jan").read_text()
    Path("tables.jan").write_text(re.sub(r"(?m)^ +(@atomic|.*\.enlist\(.*)\n", "", source))
    run("janusc", "build", "tables.jan", "-o", "tables")
    standby = citus.add_standby(citus.workers[0], is_synchronous=True)
    servers = {server.name: server for server in (citus.coordinator, *citus.workers, standby)}
    kinds = [f"append-{number}" for number in range(5)]  # so that each worker has some grains
    nodes = Lab(
        Path(shutil.which("janusc")).parent,
        Settings(program=Path("tables").absolute(), kinds=kinds, starts_workload=False),
        int(os.environ.get("KILLS", 100)),
        lab.network,
        SimpleNamespace(url=schema.url(), servers=servers),
    )
    check_tables(
        nodes,
        lose_server=lambda: citus.fail_over(citus.workers[0], standby),
        new_store=lambda: Schema(citus).url(),
        sql=schema.sql,
    )
    nodes.kill(*nodes.processes)


SCENARIOS = [conformance, bad_input, settings, distributed_by_hand, forwarded_write, dead_worker]
SCENARIOS += [partial_reach, new_type, failover, restore, paging, lookups, dump, dump_in_deadlock]
SCENARIOS += [indexes, features, wallet, tables, rebalance, upgrade]
SCENARIOS += [restored_worker, split_shard, copied_coordinator]
by_name = {scenario.__name__: scenario for scenario in SCENARIOS}
names = sys.argv[1:] or list(by_name)
expect(set(names) <= set(by_name), "the scenarios are: " + " ".join(by_name))
network = Network()
lab = SimpleNamespace(network=network, citus=Citus(3, network))
print(lab.citus.sql("SELECT split_part(citus_version(), ' on ', 1)"))
for name in names:
    print(f"{name}: {by_name[name].__doc__}")
    by_name[name](lab)
    lab.citus.drop_schemas()
print("all scenarios have passed")
