"""PostgreSQL restarts, hangs, ends sessions or holds locks."""

import contextlib
import random
import signal
import threading
from time import sleep

from processes import wait_until

from . import scenario


@scenario()
def store_restart(lab):
    """The server is restarted in order, and later killed."""
    lab.process("primary").signal(signal.SIGINT)
    lab.process("primary").wait()
    sleep(3)
    lab.database.start()
    lab.mark()
    lab.expect_recovery("a restart of the store", within=4)
    lab.kill("primary")
    lab.database.start()
    lab.mark()
    lab.expect_recovery("a crash of the store", within=4)


@scenario()
def frozen_store(lab):
    """The server is frozen for longer than the grace period, and its connections stay open."""
    lab.process("primary").freeze()
    sleep(25)
    lab.expect(not lab.is_ready("a"), "a node without a lease reports that it is ready")
    lab.process("primary").resume()
    lab.mark()
    lab.expect_recovery("the store was frozen for 25 s", within=6)


@scenario()
def unreachable_store(lab):
    """All packets to and from the server are dropped for longer than the grace period."""
    lab.network.cut("abc", ["primary"])
    sleep(25)
    lab.heal()
    lab.expect_recovery("the store was unreachable for 25 s", within=9)


@scenario()
def terminated_sessions(lab):
    """All sessions are ended with pg_terminate_backend, twelve times."""
    sessions = "pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()"
    for _ in range(12):
        sleep(random.uniform(0.2, 1))
        lab.database.sql(f"SELECT pg_terminate_backend(pid) FROM {sessions}")
    lab.mark()
    lab.expect_recovery("all sessions are ended", within=3)


@scenario()
def locked_row(lab):
    """A person's transaction keeps the row of one grain locked for 8 s."""
    with lab.database.row_locked("append-b"):
        sleep(8)
        lab.expect_recovery("another grain's row is locked", within=3, except_grain="append-b")
    lab.mark()
    lab.expect_recovery("the lock is released", within=3)
    lab.expect_no_failed_call(except_grain="append-b")


@scenario(loses_node=True)
def frozen_writer(lab):
    """A node is frozen in the middle of a batch, so its transaction keeps its row locks."""
    large = [f"large{number}" for number in range(16)]
    for grain in large:
        lab.place(grain, "b")
    # With a slow server and small buffers, the node spends a long time inside each batch.
    for machine in ("b", "primary"):
        lab.network.shrink_buffers(machine)
    lab.database.sql(
        "CREATE FUNCTION slowly() RETURNS trigger LANGUAGE plpgsql"
        " AS 'BEGIN PERFORM pg_sleep(0.05); RETURN NEW; END';"
        "CREATE TRIGGER slowly BEFORE UPDATE ON janus_grains FOR EACH ROW"
        " WHEN (position('large' IN NEW.key) > 0) EXECUTE FUNCTION slowly()"
    )
    stalled = (
        f"SELECT count(*) FROM pg_stat_activity WHERE client_addr = '{lab.network.address('b')}'"
        " AND backend_xid IS NOT NULL AND wait_event = 'ClientRead'"
    )

    def freezes_inside_batch():
        lab.process("b").resume()
        sleep(random.uniform(0.5, 1.5))
        lab.process("b").freeze()
        lab.mark()
        sleep(0.7)
        return lab.database.sql(stalled) != "0"

    with large_writes(lab, "b", large):
        wait_until(freezes_inside_batch, "the node is frozen inside a batch")
    for grain in large:
        wait_until(lambda: lab.succeeds("a", f"/append/{grain}/1"), f"{grain} can be written", 20)
    lab.expect_recovery("a node is frozen inside a batch", within=9, through="ac")


@contextlib.contextmanager
def large_writes(lab, node, grains):
    """Keeps the node writing batches that are too large for the buffers of its connection."""
    is_done = threading.Event()

    def write(grain):
        while not is_done.is_set():
            lab.call(node, f"/pad/{grain}/1000000")

    for grain in grains:
        threading.Thread(target=write, args=[grain], daemon=True).start()
    yield
    is_done.set()


@scenario(pool_mode="session", loses_node=True)
def session_pooler(lab):
    """The nodes use pgbouncer, which is killed, and then the server and a node are killed."""
    for machine in ("pooler", "primary"):
        lab.kill(machine)
        sleep(1)
        lab.database.start(machine)
        lab.mark()
        # pgbouncer itself waits 15 s before it tries a failed server again.
        lab.expect_recovery(f"the {machine} is back", within=4 if machine == "pooler" else 22)
    lab.mark()
    lab.kill("b")
    lab.expect_recovery("a process is killed", within=6, through="ac")


@scenario(nodes="", pool_mode="transaction", starts_workload=False)
def transaction_pooler(lab):
    """A node must refuse to use pgbouncer in transaction mode."""
    lab.launch("a")
    lab.expect(lab.process("a").wait() == 2, "the node has not refused the pooler")
