"""Checks that posts conserve money after each kill of a node, and in a dump made while they flow.

The optional arguments are the number of kills for each engine and size of cluster, and an engine,
which is `sqlite` or `postgresql`. `./dev crash posts` passes them.
"""

import random
import sys
from pathlib import Path

from nodes import ANY_PORT, Node, configure
from postgresql import Server
from processes import expect_output, run

kills = int(sys.argv[1]) if sys.argv[1:] else 3
engines = sys.argv[2:] or ["sqlite", "postgresql"]

# A node always returns to the same address, which proves that its predecessor is dead. The others
# would otherwise wait 3 s after each kill. The network is random, so that runs do not collide.
network = f"127.{random.randint(2, 251)}.{random.randint(0, 255)}"


def start_paying(name, *options, env=None):
    """Starts a process that pauses the payments of all nodes and checks the total.

    The process then pays again, so that the next kill finds posts on their way.
    """
    node = Node(name, "./bank", *options, "pay", env=env)
    node.await_log("paying")
    return node


def start_member(number):
    return start_paying(f"n{number}", "--cluster=shop", f"--listen={network}.{number}:7470")


def check_total(*options):
    expect_output("the total is 0", "./bank", *options)


run("janusc", "build", Path(__file__).with_name("bank.jan"), "-o", "bank")
for engine in engines:
    configure(store="shop.db" if engine == "sqlite" else Server().create().start().url())
    for _ in range(kills):
        start_paying("alone", env={"JANUS_NODE": None}).crash()
    check_total()
    print(f"{engine}, one node: the total was right after each of {kills} kills")

    members = {number: start_member(number) for number in (1, 2, 3)}
    for kill in range(kills):
        number = kill % 3 + 1
        members[number].crash()
        members[number] = start_member(number)
    print(f"{engine}, three nodes: the total was right after each of {kills} kills")

    Path("bank.dump").write_text(run("janusc", "state", "dump") + "\n")
    for member in members.values():
        member.crash()
    check_total("--cluster=shop", "--listen", ANY_PORT)
    configure(store=f"copy_of_{engine}.db")
    run("janusc", "state", "restore", "bank.dump")
    check_total()
