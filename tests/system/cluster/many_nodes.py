"""usage: many_nodes.py [NODES]

Grows a cluster on PostgreSQL to NODES processes, kills three in ten, restarts some, and shrinks it.
No acknowledged write and no reminder may be lost. It needs an optimised build and two cores. A busy
machine may stall and evict any node, so the test waits for results and only prints the times.
NODES is 100 by default.
"""

import contextlib
import itertools
import json
import os
import signal
import socket
import sys
import threading
import time
from pathlib import Path

from nodes import ANY_PORT, Node, configure
from postgresql import Server
from processes import attempt, expect, expect_equal, wait_until

SIZE = int(sys.argv[1]) if len(sys.argv) > 1 else 100
STEP_TIMEOUT = 900  # seconds for each step
WAVE = 6  # nodes join one at a time, so starting more of them together would only add load
CELLS = 1000

names = (f"n{number}" for number in itertools.count(1))
nodes = []


class CountingProxy:
    """Forwards a Unix socket to the server, and counts the bytes in each direction."""

    def __init__(self, name):
        folder = Path(name).absolute()
        folder.mkdir()
        self.url = server.url().replace(server.host, str(folder))
        self.bytes = {"read": 0, "written": 0}
        self._listener = socket.create_server(f"{folder}/.s.PGSQL.5432", family=socket.AF_UNIX)
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self):
        while True:
            client, _ = self._listener.accept()
            upstream = socket.socket(socket.AF_UNIX)
            upstream.connect(f"{server.host}/.s.PGSQL.5432")
            for ends in (client, upstream, "written"), (upstream, client, "read"):
                threading.Thread(target=self._forward, args=ends, daemon=True).start()

    def _forward(self, source, target, direction):
        with contextlib.suppress(OSError):
            while piece := source.recv(65536):
                self.bytes[direction] += len(piece)
                target.sendall(piece)
            target.shutdown(socket.SHUT_WR)


def start(program="many_nodes", store=None):
    env = {"JANUS_STORE": store} if store else {}
    nodes.append(Node(next(names), program, "--serve", env=env))
    return nodes[-1]


def tool(action):
    lines = attempt("janus-state", "json", action).stdout.splitlines()  # as `janusc cluster` does
    return [json.loads(line) for line in lines]


def await_members():
    def are_active():
        for node in nodes:
            expect(node.is_running(), f"{node.name} has ended")
        listed = {row["node"]: row["status"] for row in tool("nodes")}
        return listed == {node.name: "active" for node in nodes}

    wait_until(are_active, f"exactly {len(nodes)} nodes are active", STEP_TIMEOUT, interval=0.5)


def grow_to(size):
    while len(nodes) < size:
        for _ in range(min(WAVE, size - len(nodes))):
            start()
        await_members()


def stop(leavers):
    """Ignores the exit codes, because a stalled node may exceed the time for its drain."""
    for node in leavers:
        nodes.remove(node)
        node.signal(signal.SIGTERM)
    wait_until(lambda: not any(node.is_running() for node in leavers), "nodes end", STEP_TIMEOUT)
    await_members()


def command(line, reply):
    before = len(driver.logged(reply))
    driver.send(line)
    has_replied = lambda: len(driver.logged(reply)) > before
    wait_until(lambda: has_replied() or not driver.is_running(), f"'{line}' is done", STEP_TIMEOUT)
    expect(has_replied(), f"the driver has ended during '{line}'")
    return driver.logged(reply)[-1]


def write_to_all_grains():
    command("raise", r"raised to \d+")


@contextlib.contextmanager
def step(what):
    began = time.monotonic()
    yield
    print(f"{what}: {time.monotonic() - began:.1f} s", flush=True)


def cpu_seconds(process):
    fields = Path(f"/proc/{process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def measure_idle(node, proxy, seconds=10):
    before = dict(proxy.bytes)
    cpu, began = cpu_seconds(node), time.monotonic()
    wait_until(lambda: time.monotonic() > began + seconds, "the measurement is over")
    elapsed = time.monotonic() - began
    print(
        f"{len(nodes)} idle nodes: one takes {(cpu_seconds(node) - cpu) / elapsed:.1%} of a core, "
        f"{node.memory_mib()} MiB and {len(os.listdir(f'/proc/{node.pid}/fd'))} descriptors; the "
        f"server has {server.sql('SELECT sum(numbackends) FROM pg_stat_database')} connections"
    )
    rates = {way: (proxy.bytes[way] - before[way]) / elapsed for way in proxy.bytes}
    print(f"  it reads {rates['read']:.0f} and writes {rates['written']:.0f} bytes/s")


server = Server().create()
with open(server.data / "postgresql.conf", "a") as settings:
    settings.write(f"max_connections = {12 * SIZE}\nfsync = off\n")
server.start()
configure(cluster="many", store=server.url(), listen=ANY_PORT, workers="1")

driver = Node("driver", "many_nodes", reads_input=True)
nodes.append(driver)
await_members()
proxy = CountingProxy("proxy")
observed = start(store=proxy.url)
with step(f"growing to {SIZE} nodes"):
    grow_to(SIZE)
write_to_all_grains()
measure_idle(observed, proxy)

with step(f"replacing {SIZE // 10} nodes under load"):
    rounds = len(driver.logged("raised to"))
    driver.send("raise")
    stop(nodes[2 : 2 + SIZE // 10])
    grow_to(SIZE)
    wait_until(lambda: len(driver.logged("raised to")) > rounds, "all is written", STEP_TIMEOUT)

# No call activates the grains of the killed nodes, so only the scan can fire their reminders.
command("remind", "reminders are set")
victims = nodes[2::3][: SIZE * 3 // 10]
with step(f"evicting {len(victims)} killed nodes"):
    for node in victims:
        nodes.remove(node)
        node.signal(signal.SIGKILL)
    await_members()
PENDING = "SELECT count(*) FROM janus_grains WHERE type LIKE '%Cell' AND next_reminder > 0"
wait_until(lambda: server.sql(PENDING) == "0", "all reminders have fired", STEP_TIMEOUT, interval=1)
expect_equal(command("rings", r"rings: (\d+)"), str(CELLS))
write_to_all_grains()

with step(f"stopping all but {SIZE // 5} nodes at once"):
    stop(nodes[SIZE // 5 :])
write_to_all_grains()
evictions = [row for row in tool("events") if row["event"].startswith("dead")]
print(f"{len(evictions)} evictions, of which {len(victims)} were intended")
