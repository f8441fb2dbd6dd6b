"""Nodes die, freeze, drain and are replaced."""

import contextlib
import os
import random
import signal
import socket
from time import sleep

from lab import ADMIN_PORT, CLUSTER_PORT

from . import scenario


@scenario(loses_node=True)
def killed_process(lab):
    """One process is killed and started again."""
    lab.kill("b")
    lab.expect_recovery("a process is killed", within=5, through="ac")
    lab.start("b")
    lab.mark()
    lab.expect_recovery("it has started again", within=2)


@scenario(loses_node=True)
def lost_machine(lab):
    """One machine loses its power."""
    lab.power_off("b")
    lab.expect_recovery("a machine loses its power", within=7, through="ac")


@scenario(loses_node=True)
def frozen_process(lab):
    """One process is frozen until the others have evicted it."""
    lab.process("b").freeze()
    lab.expect_recovery("a process is frozen", within=7, through="ac")
    lab.process("b").resume()
    lab.mark()
    lab.expect_recovery("it continues", within=7)


@scenario(loses_node=True)
def all_killed(lab):
    """All processes are killed, and return at once with new names and addresses."""
    lab.kill(*"abc")
    replace_all(lab)
    lab.expect_recovery("all nodes are killed and replaced", within=17)


@scenario(loses_node=True)
def power_cut(lab):
    """All machines lose their power, the store's too, and the nodes return with new addresses."""
    lab.power_off(*"abc", "primary")
    sleep(5)
    lab.network.plug_in("primary")
    lab.database.start()
    lab.mark()
    replace_all(lab)
    lab.expect_recovery("a power cut", within=17)


@scenario()
def all_drained(lab):
    """All nodes get SIGTERM at once, and return with new names and addresses."""
    lab.expect(lab.drain(*"abc") == [0, 0, 0], "a node has ended with an error")
    lab.mark()
    replace_all(lab)
    lab.expect_recovery("an orderly stop of all nodes", within=5)


def replace_all(lab):
    for node in "abc":
        lab.network.add(node)
        lab.launch(node, name=node + "2")


@scenario(options=("--drain-delay", "1s"))
def rolling_upgrade(lab):
    """Each node in turn is replaced by a new one on a new machine."""
    for old, new in zip("abc", "def"):
        lab.start(new)
        lab.workload.nodes = [new if node == old else node for node in lab.workload.nodes]
        lab.expect(lab.drain(old) == [0], f"node {old} has ended with an error")
    lab.expect_no_failed_call()


@scenario()
def migrations(lab):
    """Grains migrate at random, about twenty times a second."""
    for grain in random.choices(lab.grains(with_copies=True) + lab.transfers.accounts, k=200):
        lab.call(random.choice("abc"), f"/migrate/{grain}/{random.choice('abc')}")
        sleep(0.05)
    lab.expect_no_failed_call()


@scenario(options=("--drain", "5s"), loses_node=True)
def drain_without_store(lab):
    """A node gets SIGTERM while it cannot reach the store."""
    lab.network.cut("b", ["primary"])
    sleep(1)
    lab.expect(lab.drain("b") != [0], "the node has lost writes, but reports success")
    lab.expect_recovery("a node without the store is drained", within=17, through="ac")


@scenario()
def unauthenticated_clients(lab):
    """A node is joined while clients without a certificate occupy the ports of another."""
    address = lab.network.address("a")
    with contextlib.ExitStack() as connections:
        for port in (CLUSTER_PORT, ADMIN_PORT):
            for number in range(400):
                client = connections.enter_context(socket.create_connection((address, port)))
                if number % 2 == 0:
                    client.sendall(b"hello\r\n\r\n")
        lab.start("d")
        lab.await_ready("a")
    lab.expect_no_failed_call()


@scenario(nodes="abcde", loses_node=True)
def random_faults(lab):
    """Five nodes suffer one or two random faults at a time; the variable SEED chooses them."""
    dice = random.Random(int(os.environ.get("SEED", 1)))
    for _ in range(8):
        for node in dice.sample("abcde", dice.choice([1, 2])):
            inject_random_fault(lab, node, dice)
        sleep(dice.uniform(1, 8))
        lab.heal()
        for node in "abcde":
            lab.process(node).resume()
        restart_ended_nodes(lab)
        sleep(dice.uniform(1, 4))
    lab.mark()
    while not all(map(lab.is_ready, "abcde")):
        restart_ended_nodes(lab)
        sleep(0.5)
    lab.expect_recovery("the last random fault has ended", within=17)


def inject_random_fault(lab, node, dice):
    others = [other for other in "abcde" if other != node]
    match dice.randrange(8):
        case 0:
            lab.kill(node)
        case 1:
            lab.process(node).freeze()
        case 2:
            lab.process(node).signal(signal.SIGTERM)
        case 3:
            lab.network.cut(node, others)
        case 4:
            lab.network.cut(node, ["primary"])
        case 5:
            lab.network.cut(node, [*others, "primary"])
        case 6:
            lab.network.block(dice.sample(others, 2), node)
        case 7:
            lab.kill("primary")
            lab.database.start()


def restart_ended_nodes(lab):
    for node in "abcde":
        if not lab.process(node).is_running():
            lab.launch(node)
