"""PostgreSQL loses its standby, or fails over to it."""

from time import sleep

from . import scenario


def fail_over(lab, *dying_nodes):
    lab.power_off("primary", *dying_nodes)
    sleep(2)
    lab.database.promote()
    lab.mark()


@scenario(standby="synchronous")
def synchronous_failover(lab):
    """The primary loses its power, and the synchronous standby is promoted."""
    fail_over(lab)
    lab.expect_recovery("a synchronous standby is promoted", within=9)


@scenario(standby="synchronous", loses_node=True)
def synchronous_failover_with_node(lab):
    """The primary and a node lose their power together."""
    fail_over(lab, "b")
    lab.expect_recovery("it is promoted, and a node is dead", within=9, through="ac")


@scenario(standby="synchronous", loses_node=True)
def unreachable_new_primary(lab):
    """After a failover, one node cannot reach the new primary."""
    lab.network.cut("b", ["standby"])
    fail_over(lab)
    lab.expect_recovery("a node cannot reach the new primary", within=20, through="ac")


def fail_over_with_loss(lab, lag, *dying_nodes):
    """Transfers continue throughout, and their total must stay exact."""
    # The other workload starts late, because its histories allow no lost write.
    lab.place_grains()
    sleep(1)
    lab.network.cut(["primary"], ["standby"])
    sleep(lag)
    fail_over(lab, *dying_nodes)
    lab.transfers.allow_loss_of_earlier_transfers()
    lab.start_workload(places_grains=False)
    for node in set("abc") - set(dying_nodes):
        lab.processes[node].await_log("lost its last writes; this node drops its grains")


@scenario(standby="asynchronous", starts_workload=False, loses_node=True)
def asynchronous_failover(lab):
    """A standby that lacks the last 5 s is promoted, and the cluster continues from there."""
    lab.expect("has standbys, but no synchronous one" in lab.doctor("a"), "doctor does not warn")
    lab.processes["a"].await_log("has standbys, but no synchronous one")
    fail_over_with_loss(lab, 5)
    lab.expect_recovery("an asynchronous standby is promoted", within=9)


@scenario(standby="asynchronous", starts_workload=False, loses_node=True)
def asynchronous_failover_with_node(lab):
    """The primary and a node lose their power, and the standby lacks their last writes."""
    fail_over_with_loss(lab, 1.5, "b")
    lab.expect_recovery("it is promoted, and a node is dead", within=9, through="ac")


@scenario(standby="synchronous")
def unreachable_standby(lab):
    """The synchronous standby cannot be reached for 20 s, so no commit completes."""
    lab.network.cut(["primary"], ["standby"])
    sleep(20)
    lab.heal()
    # The connection between the servers retransmits with a backoff that has grown meanwhile.
    lab.expect_recovery("the standby was unreachable for 20 s", within=20)


@scenario(standby="synchronous", loses_node=True)
def cancelled_wait_for_standby(lab):
    """Commits that wait for the standby are cancelled, and then the primary and a node die."""
    lab.network.cut(["primary"], ["standby"])
    waiting = "pg_stat_activity WHERE wait_event = 'SyncRep'"
    for _ in range(5):
        sleep(0.4)
        lab.database.sql(f"SELECT pg_cancel_backend(pid) FROM {waiting}")
    fail_over(lab, "b")
    lab.expect_recovery("it is promoted, and a node is dead", within=20, through="ac")
