"""The network drops or rejects packets between machines."""

import glob
import signal
from pathlib import Path
from time import sleep

from lab import CLUSTER_PORT
from processes import Process, wait_until

from . import scenario

REJECT = f"tcp dport {CLUSTER_PORT} reject with tcp reset"


@scenario()
def one_link(lab):
    """The link between two nodes fails for 15 s."""
    lab.network.cut("a", "b")
    sleep(15)
    lab.heal()
    lab.expect_recovery("a link was cut for 15 s", within=5)


@scenario(starts_workload=False)
def one_idle_link(lab):
    """A link fails for 15 s while only one end has something to send, in each direction."""
    # The transfers would keep the links busy, so they run only before and after the faults.
    sleep(1)
    lab.transfers.is_paused = True
    for node in "abc":
        lab.place(node, node)
    pairs = [("a", "b"), ("c", "a")]
    for caller, host in pairs * 2:
        lab.expect(lab.succeeds(caller, f"/items/{host}"), "a call has failed before the fault")
    for caller, host in pairs:
        lab.network.cut(caller, host)
        lab.call(caller, f"/items/{host}")
        sleep(10)
        complaint = f"node '{caller}' has no data connection to '{host}'"
        wait_until(lambda: complaint in lab.doctor(caller), "doctor reports the link")
        lab.heal()
        wait_until(lambda: lab.succeeds(caller, f"/items/{host}"), "the link works again", 15)
    lab.transfers.is_paused = False
    sleep(1)
    wait_until(lambda: "no problems" in lab.doctor("a"), "doctor finds no problem")


@scenario(loses_node=True)
def node_without_peers(lab):
    """A node loses its peers and keeps the store."""
    lab.network.cut("b", "ac")
    lab.expect_recovery("a node loses its peers", within=7, through="ac")
    lab.heal()
    lab.expect_recovery("it reaches them again", within=12)


@scenario(loses_node=True)
def node_without_store(lab):
    """A node loses the store and keeps its peers."""
    lab.network.cut("b", ["primary"])
    wait_until(lambda: not lab.is_ready("b"), "the node reports that it is not ready", 8)
    # The others read the heartbeats once a second, so they see both the last one and the end of
    # the three seconds up to a second later than the node itself.
    sleep(2.5)
    for number in range(20):
        reply = lab.call("a", f"/append/new{number}/1")
        lab.expect(reply.startswith("ok"), f"new grain {number} has failed: {reply}")
    lab.expect_recovery("a node loses only the store", within=17, through="ac")
    lab.heal()
    lab.expect_recovery("it reaches the store again", within=12)


@scenario(loses_node=True)
def isolated_node(lab):
    """A node loses its peers and the store, while clients still reach it."""
    lab.network.cut("b", ["a", "c", "primary"])
    lab.expect_recovery("a node loses its peers and the store", within=7, through="ac")
    sleep(5)
    lab.heal()
    lab.expect_recovery("it reaches them again", within=12)


@scenario(loses_node=True)
def one_way_partitions(lab):
    """One node receives nothing from its peers, and then they receive nothing from another."""
    lab.network.block("ac", "b")
    lab.expect_recovery("a node receives nothing", within=7, through="ac")
    lab.heal()
    lab.expect_recovery("it receives again", within=12)
    lab.mark()
    lab.network.block("c", "ab")
    lab.expect_recovery("a node's packets are lost", within=7, through="ab")
    lab.heal()
    lab.expect_recovery("they arrive again", within=12)


@scenario(nodes="abcde", loses_node=True)
def minority_with_store(lab):
    """Three of five nodes lose the store and the two other nodes."""
    lab.workload.read_only_nodes = "abc"
    lab.network.cut("abc", "de")
    lab.network.cut("abc", ["primary"])
    lab.expect_recovery("a majority loses the store and the rest", within=20, through="de")
    lab.heal()
    lab.expect_recovery("the partition ends", within=12)


@scenario(loses_node=True)
def packet_loss(lab):
    """One node loses a quarter of its packets in both directions for 20 s."""
    lab.network.cut("b", ["a", "c", "primary"], "numgen random mod 4 == 0 drop")
    sleep(20)
    lab.heal()
    lab.expect_recovery("the loss of packets ends", within=12)


@scenario(calls_per_second=200, loses_node=True)
def rejecting_firewall(lab):
    """A living node's connections are reset and refused, as if its process had ended."""
    lab.workload.read_only_nodes = "b"
    lab.network.cut("b", "ac", REJECT)
    lab.network.cut("b", ["primary"])
    lab.expect_recovery("a firewall rejects a node's packets", within=7, through="ac")
    lab.heal()
    lab.expect_recovery("it accepts them again", within=12)


@scenario(calls_per_second=200, starts_workload=False, loses_node=True)
def dead_proxy(lab):
    """The TCP proxy in front of a living node is killed."""
    address, port = lab.network.address("b"), CLUSTER_PORT + 2
    forward = ["socat", f"TCP-LISTEN:{port},fork,reuseaddr", f"TCP:{address}:{CLUSTER_PORT}"]
    proxy = Process([*lab.network.prefix("b"), *forward], "proxy.log")
    lab.drain("b")
    lab.launch("b", options=["--advertise", f"{address}:{port}"])
    lab.await_ready("b")
    lab.start_workload()
    lab.workload.read_only_nodes = "b"
    proxy.kill()
    sleep(8)
    Process([*lab.network.prefix("b"), *forward], "proxy.log")
    lab.mark()
    lab.expect_recovery("the proxy in front of a node is back", within=12)


@scenario(starts_workload=False, loses_node=True)
def store_clock_steps(lab):
    """The server's clock steps forward by three minutes while two nodes are cut off."""
    offset = Path("clock_offset").absolute()
    offset.write_text("+0\n")
    lab.process("primary").signal(signal.SIGINT)
    lab.process("primary").wait()
    lab.database.start(
        environment=[
            "LD_PRELOAD=" + glob.glob("/usr/lib/*/faketime/libfaketime.so.1")[0],
            f"FAKETIME_TIMESTAMP_FILE={offset}",
            "FAKETIME_CACHE_DURATION=1",
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
        ]
    )
    lab.start_workload()
    lab.workload.read_only_nodes = "bc"
    lab.network.cut("bc", "a")
    lab.network.cut("bc", ["primary"])
    sleep(1)
    offset.write_text("+3m\n")
    lab.expect_recovery("two of three nodes are cut off", within=20, through="a")
    lab.heal()
    lab.expect_recovery("the partition ends", within=12)
