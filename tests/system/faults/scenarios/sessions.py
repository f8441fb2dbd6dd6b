"""Lists that are only in replicated sessions lose no acknowledged item when one node fails."""

import random
from time import sleep

from . import scenario

SESSIONS = ("session",)


@scenario(kinds=SESSIONS)
def sessions_on_failing_nodes(lab):
    """One node after the other is killed, frozen or powered off while it holds sessions."""
    lab.kill("a")
    lab.expect_recovery("a process with sessions is killed", within=6, through="bc")
    lab.start("a")
    lab.process("b").freeze()
    lab.mark()
    lab.expect_recovery("a process with sessions is frozen", within=7, through="ac")
    lab.process("b").resume()
    lab.mark()
    lab.expect_recovery("it continues", within=7)
    lab.power_off("c")
    lab.mark()
    lab.expect_recovery("a machine with sessions loses its power", within=7, through="ab")


@scenario(kinds=SESSIONS)
def sessions_without_a_link(lab):
    """The link between two nodes fails, so their sessions move their backups to the third."""
    lab.workload.nodes = ["c"]
    lab.network.cut("a", "b")
    lab.expect_recovery("the link to a backup is cut", within=9)
    lab.heal()


@scenario(kinds=SESSIONS, options=("--drain-delay", "1s"))
def sessions_in_rolling_upgrade(lab):
    """Grains with sessions migrate at random, and then each node is replaced by a new one."""
    for grain in random.choices(lab.grains(), k=50):
        lab.call(random.choice("abc"), f"/migrate/{grain}/{random.choice('abc')}")
        sleep(0.05)
    for old, new in zip("abc", "def"):
        lab.start(new)
        lab.workload.nodes = [new if node == old else node for node in lab.workload.nodes]
        lab.expect(lab.drain(old) == [0], f"node {old} has ended with an error")
    lab.expect_no_failed_call()
