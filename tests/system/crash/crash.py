"""Kills a program under load, and checks that each acknowledged write is stored once, in order."""

import argparse
import ctypes
import os
import random
import re
import signal
import sys
import time
from collections import Counter
from pathlib import Path

from nodes import ROOT, configure, join
from postgresql import Server
from processes import QUICK_INTERVAL, Process, attempt, expect, run, wait_until

HISTORY = Path("history")  # all writers append their calls and replies to this file
CHECKER = [sys.executable, "-B", ROOT / "tests/system/faults/linearizability.py"]
KILLS_PER_HISTORY = 50  # new grains follow, because large ones are slow to activate
CLONE_NEWNET = 0x40000000  # from <sched.h>


class SingleWriter:
    """Runs one process at a time, without a cluster."""

    def __init__(self, server):
        self._server = server

    def run_and_kill(self, ledgers, number):
        """Kills the writer after a random amount of output, or sometimes while it starts."""
        writer = Process(["crash_ledgers", "write", ledgers, number], "writer.log", stdout=HISTORY)
        allowed_codes = [-signal.SIGKILL]
        if random.randrange(8) == 0:
            time.sleep(random.uniform(0.001, 0.009))
        else:
            self._await_output(writer, random.randint(1, 32_768))
        if self._server and number % 10 == 5:
            self._server.kill()
            self._server.start()
            self._await_output(writer, 100_000)
            allowed_codes.append(2)  # the server was down when the writer started
        writer.kill()
        expect(writer.wait() in allowed_codes, f"exit code {writer.wait()} after {number} kills")
        with open(HISTORY, "a") as history:
            history.write("\n")  # the kill may have cut a line off

    def stop(self):
        """Does nothing, because no process runs between the kills."""

    def _await_output(self, writer, byte_count):
        size = HISTORY.stat().st_size + byte_count
        wait_until(
            lambda: HISTORY.stat().st_size >= size or not writer.is_running(),
            "the writer makes progress",
            interval=0.002,
        )


def host_of(node):
    return f"127.0.0.{node + 1}"


class Routes:
    """Cuts the traffic to a node with a route. Needs a private network namespace."""

    def options(self, node):
        return ["--listen", f"{host_of(node)}:7470"]

    def set_cut(self, node, is_cut):
        action = "add" if is_cut else "del"
        run("ip", "route", action, "blackhole", host_of(node), "table", "local")


class Proxies:
    """Cuts the traffic to a node in a proxy, which needs no privileges."""

    def __init__(self):
        self._proxies = {}

    def options(self, node):
        outer, inner = host_of(node), f"127.0.1.{node}"
        if node not in self._proxies:
            self._proxies[node] = Process(["crash_proxy", outer, inner], f"proxy{node}.log")
        port = self._proxies[node].await_log(r"^\d+$")
        return ["--listen", f"{inner}:{port}", "--advertise", f"{outer}:{port}"]

    def set_cut(self, node, is_cut):
        self._proxies[node].signal(signal.SIGUSR1 if is_cut else signal.SIGUSR2)


class Cluster:
    """Runs nodes that all host grains and call them, and injects other faults between the kills.

    A node always returns to the same port, which proves that its predecessor is dead. The others
    would otherwise wait 3 s after each kill, until their lease grants have expired.
    """

    def __init__(self, server, arguments):
        self._server = server
        self._freeze_seconds = arguments.freeze
        self._links = Routes() if arguments.cut == "route" else Proxies()
        self._nodes = range(1, arguments.nodes + 1)
        self._writers = {}
        self._id_prefixes = {}  # the first digits of the ids that each running writer appends
        self.counts = Counter()

    def run_and_kill(self, ledgers, number):
        self._start_missing(ledgers)
        self._await_writes()
        self._inject_fault(number, random.choice(self._nodes))
        self._start_missing(ledgers)
        self._await_writes()
        self._writers.pop(random.choice(self._nodes)).crash()
        self._start_missing(ledgers)

    def stop(self):
        for node in self._nodes:
            self._writers.pop(node).drain()

    def _inject_fault(self, number, victim):
        if number % 100 == 1:
            self.counts["freezes"] += 1
            self._writers[victim].freeze()
            time.sleep(self._freeze_seconds)  # the fault itself
            self._writers[victim].resume()
        elif number % 50 == 2:
            self.counts["cuts"] += 1
            before = self._evictions()
            self._links.set_cut(victim, True)
            wait_until(lambda: self._evictions() > before, "a node is declared dead")
            self._links.set_cut(victim, False)
        elif number % 10 == 3:
            self.counts["drains"] += 1
            self._writers.pop(victim).drain()
        elif number % 50 == 4 and self._server:
            self._server.kill()
            self._server.start()

    def _start_missing(self, ledgers):
        for node in self._nodes:
            if node not in self._writers:
                self.counts["starts"] += 1
                prefix = self._id_prefixes[node] = self.counts["starts"]
                options = ["--cluster=crash", *self._links.options(node), "write", ledgers, prefix]
                self._writers[node] = join(str(node), "crash_ledgers", *options, stdout=HISTORY)

    def _await_writes(self):
        """Waits until every node has had one more write acknowledged."""
        waiting = set(self._id_prefixes.values())
        with open(HISTORY) as history:
            history.seek(0, os.SEEK_END)

            def all_have_written():
                prefixes = re.findall(r"done append . (\d+)\d{7} ", history.read())
                waiting.difference_update(map(int, prefixes))
                return not waiting

            wait_until(all_have_written, "every node has written", interval=QUICK_INTERVAL)

    def _evictions(self):
        pattern = "this node .* is declared dead"
        return sum(len(writer.logged(pattern)) for writer in self._writers.values())


def enter_private_network():
    """Moves this process into a new network namespace, and returns whether that was possible."""
    if attempt("sh", "-c", "unshare --net ip link set lo up").returncode != 0:
        return False
    expect(ctypes.CDLL(None).unshare(CLONE_NEWNET) == 0, "cannot create a network namespace")
    run("ip", "link", "set", "lo", "up")
    return True


def main():
    parser = argparse.ArgumentParser(prog="./dev crash", description=__doc__)
    parser.add_argument("--store", default="sqlite", metavar="sqlite|postgresql|FILE|URL")
    parser.add_argument("--kills", type=int, default=20, metavar="N")
    parser.add_argument("--nodes", type=int, default=1, metavar="N")
    parser.add_argument("--freeze", type=int, default=30, metavar="SECONDS")
    parser.add_argument("--cut", choices=["route", "proxy"])
    arguments = parser.parse_args()
    if min(arguments.kills, arguments.nodes, arguments.freeze) < 1:
        parser.error("--kills, --nodes and --freeze must be at least 1")

    # A store with a URL may be unreachable from a private network.
    is_url = "://" in arguments.store
    if arguments.nodes > 1 and arguments.cut != "proxy" and not is_url and enter_private_network():
        arguments.cut = "route"
    elif arguments.cut == "route":
        parser.error("there is no network namespace for --cut route; use --cut proxy")

    server = Server().create().start() if arguments.store == "postgresql" else None
    if server:
        configure(store=server.url())
    elif arguments.store == "sqlite":
        configure(store="store.db")
    elif is_url:
        configure(store=arguments.store)
    else:
        configure(store=os.path.join(os.environ["OLDPWD"], arguments.store))

    writers = Cluster(server, arguments) if arguments.nodes > 1 else SingleWriter(server)
    writes = 0
    for number in range(1, arguments.kills + 1):
        ledgers = f"{Path.cwd().name} {(number - 1) // KILLS_PER_HISTORY}"
        writers.run_and_kill(ledgers, number)
        if number % KILLS_PER_HISTORY == 0 or number == arguments.kills:
            writers.stop()
            final_entries = run("crash_ledgers", "dump", ledgers)
            writes += int(run(*CHECKER, input=f"{HISTORY.read_text()}\n{final_entries}"))
            HISTORY.unlink()
    expect(writes > 0, "nothing was acknowledged")
    print(f"{number} kills, {writes} acknowledged writes: none lost, doubled or out of order")
    if arguments.nodes > 1:
        faults = "{drains} drains, {freezes} freezes and {cuts} cuts".format_map(writers.counts)
        print(f"on {arguments.nodes} nodes, with {faults} by {arguments.cut or 'proxy'}")


main()
