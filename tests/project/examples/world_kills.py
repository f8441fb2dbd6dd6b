"""world_kills.py BOTS KILLS: kills nodes of examples/game_server while bots play.

Three nodes share PostgreSQL, and each killed node restarts. The bots collect, cross and trade. No
gem may be lost or doubled, no ghost may remain, and the zones of living nodes must keep ticking.
"""

import itertools
import json
import math
import os
import resource
import socket
import sys
from pathlib import Path

from nodes import ANY_PORT, ROOT, Node, configure
from postgresql import Server
from processes import Process, Skip, attempt, expect, expect_equal, run, wait_until

BOTS, KILLS = map(int, sys.argv[1:3])
SIDE = max(3, round(math.sqrt(BOTS / 16)))
GEMS_PER_PLAYER = 10
# A zone that waited for a dead node would be silent until its eviction, which takes longer.
MAX_GAP_MS = 1500
NODE_PATH = {"NODE_PATH": os.environ.get("NODE_PATH", "") + ":/usr/share/nodejs"}
command_numbers = itertools.count()


def is_free(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) != 0


def start(index):
    options = ["--cluster=world", "--listen", ANY_PORT, "--side", SIDE, "--port", ports[index]]
    node = Node(f"n{index}", "game_server", *options)
    node.await_log("^Open ")
    return node


def tell_bots(*words):
    number = next(command_numbers)
    bots.send(" ".join(map(str, [number, *words])))
    return json.loads(bots.await_log(rf"^{number} (.*)"))


def state(*words):
    return list(map(json.loads, run("janusc", "state", "--json", *words).splitlines()))


def describe(latencies):
    return "{median} ms at the median and {p99} ms at the 99th percentile".format(**latencies)


if attempt("bash", "-c", "node -e 'require(\"ws\")'", env=NODE_PATH).returncode != 0:
    raise Skip("needs nodejs and node-ws")
resource.setrlimit(resource.RLIMIT_NOFILE, [resource.getrlimit(resource.RLIMIT_NOFILE)[1]] * 2)
configure(store=Server().create().start().url())
client = run("janusc", "api", "javascript", ROOT / "examples/game_server/main.jan")
Path("api.mjs").write_text(client)
# A node restarts on its port, so that must be below the range from which the kernel chooses.
ports = list(itertools.islice(filter(is_free, itertools.count(10000 + os.getpid() % 9000)), 3))
nodes = [start(index) for index in range(3)]
script = Path(__file__).with_name("world_bots.js")
bots = Process(["node", script, BOTS, SIDE, *ports], "bots.log", NODE_PATH, reads_input=True)
tell_bots("join")
print(f"{BOTS} bots in {SIDE**2} zones. An input shows after {describe(tell_bots('measure'))}.")

outages = []
for kill in range(KILLS):
    index = kill % 3
    hosted = tell_bots("before_kill", nodes[index].name, ports[index])
    nodes[index].crash()
    outage = {"hosted": hosted, **tell_bots("recover")}
    print(
        "Killed the node of {hosted} zones. All bots played again after {ms} ms, and the longest "
        "pause in {spared} other zones was {gap} ms.".format(**outage)
    )
    outages.append(outage)
    nodes[index] = start(index)

totals = tell_bots("finish")
print(f"Across the kills, an input showed after {describe(totals)}.")
print("No ghost remains after {crossings} crossings and {trades} trades.".format(**totals))

wait_until(lambda: not state("outbox", "ls"), "all posts have arrived")
gems = tell_bots("bags")
in_bags = len(gems)
for [zone] in state("ls", "Zone"):
    gems += [gem for gem, _ in state("get", "Zone", zone)[0]["state"]["ground"]]
expect_equal((len(gems), len(set(gems))), (BOTS * GEMS_PER_PLAYER,) * 2)
print(f"Each of the {len(gems)} gems exists once, and {in_bags} of them are in bags.")

expect(all(totals[kind] > 0 for kind in ("pickups", "crossings", "trades")), "the bots were idle")
expect(any(one["hosted"] and one["spared"] for one in outages), "no kill has hit only some zones")
expect(all(one["gap"] < MAX_GAP_MS for one in outages), "a zone of a living node has stood still")
for node in nodes:
    node.drain()
    expect("crash:" not in Path(node.name + ".log").read_text(), f"a grain of {node.name} crashed")
