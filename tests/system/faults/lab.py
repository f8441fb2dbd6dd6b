"""A cluster to inject faults into: nodes of service.jan and PostgreSQL, on separate machines."""

import asyncio
import signal
import subprocess
import time
from dataclasses import dataclass

import history
from database import Database
from network import Network
from processes import Failure, Process, run, wait_until
from transfers import TransferWorkload
from workload import SERVICE_PORT, Workload, request

SERVICE = "faults_service"
CLUSTER_PORT = 7000
ADMIN_PORT = 7001
KINDS_WITH_COPY = ("send", "ask", "enlist")  # these grains pass each item on to another grain


@dataclass
class Settings:
    """What a scenario needs before its faults begin."""

    program: str = SERVICE  # a scenario with another one starts its own workload
    nodes: str = "abc"  # each letter is the name of a node
    options: tuple = ()  # further options for every node
    standby: str | None = None  # see Database
    pool_mode: str | None = None
    kinds: tuple = ("append", "send", "ask")  # the kinds of grain; see Workload
    calls_per_second: int = 60
    starts_workload: bool = True
    loses_node: bool = False  # a node dies or is evicted, and its messages may be lost with it


@dataclass
class Recovery:
    """How long calls were disturbed after an event, and the longest acceptable time."""

    event: str
    seconds: float
    limit: float


@dataclass
class Figure:
    """A measurement that depends on the speed of the machine, such as a goodput."""

    text: str
    is_acceptable: bool


class Lab:
    """Runs in the current folder. A method raises a Failure if its expectation is not met."""

    def __init__(self, programs, settings, kills, network=None, database=None):
        """A caller that has its own `database`, such as Citus, also passes its `network`."""
        self.kills = kills  # for the scenarios that kill nodes again and again
        self.network = network or Network()
        self.database = database or Database(self.network, settings.standby, settings.pool_mode)
        self.processes = {}
        self.recoveries = []
        self.figures = []
        self.workload = None
        self.janusc = programs / "janusc"
        self.program = programs / settings.program
        self._settings = settings
        self._fault_time = time.monotonic()
        run(self.janusc, "cert", "lab", "tls")
        self.start(*settings.nodes)
        has_accounts = settings.nodes and settings.program == SERVICE
        self.transfers = TransferWorkload(self, settings.nodes) if has_accounts else None
        if settings.starts_workload:
            self.start_workload()

    # -- Nodes

    def launch(self, node, name=None, options=()):
        """Starts the process on the machine `node`, and does not wait for it."""
        if node not in self.network:
            self.network.add(node)
        address = self.network.address(node)
        command = [
            *self.network.prefix(node),
            self.program,
            *["--cluster", "lab", "--node", name or node, "--store", self.database.url],
            *["--listen", f"{address}:{CLUSTER_PORT}", "--admin", f"{address}:{ADMIN_PORT}"],
            *["--tls", "tls", "--workers", 2, *self._settings.options, *options],
        ]
        self.processes[node] = Process(command, node + ".log")

    def start(self, *nodes):
        for node in nodes:
            self.launch(node)
        self.await_ready(*nodes)

    def is_ready(self, node):
        return self.call(node, "/readyz", ADMIN_PORT) == "ok" and self.succeeds(node, "/nodes")

    def await_ready(self, *nodes):
        for node in nodes:
            wait_until(lambda: self.is_ready(node), f"node {node} is ready")

    def process(self, machine):
        return self.processes.get(machine) or self.database.servers[machine].process

    def kill(self, *machines):
        for machine in machines:
            self.process(machine).kill()

    def power_off(self, *machines):
        """Kills the processes without letting their kernels close any connection."""
        for machine in machines:
            self.network.unplug(machine)
        self.kill(*machines)

    def drain(self, *nodes):
        """Sends SIGTERM to the nodes, and returns their exit codes."""
        for node in nodes:
            self.processes[node].signal(signal.SIGTERM)
        return [self.processes[node].wait() for node in nodes]

    # -- Calls

    def call(self, node, path, port=SERVICE_PORT):
        return asyncio.run(request(self.network.address(node), path, port))

    def succeeds(self, node, path):
        return self.call(node, path).startswith("ok")

    def serving_nodes(self):
        """Returns the nodes that get requests, as behind a load balancer."""
        return self.workload.nodes if self.workload else self._settings.nodes

    def call_any_node(self, path):
        """Repeats the call until it succeeds through some node, and returns its result."""
        result = None

        def has_succeeded():
            nonlocal result
            for node in self.serving_nodes():
                status, _, result = self.call(node, path).partition(" ")
                if status == "ok":
                    return True
            return False

        wait_until(has_succeeded, f"a call of {path} succeeds")
        return result

    def doctor(self, node):
        """Returns what `janusc cluster doctor` prints on the node's machine."""
        command = [*self.network.prefix(node), self.janusc, "cluster", "doctor"]
        command += ["--store", self.database.url]
        return subprocess.run(command, capture_output=True, text=True).stdout

    def place(self, grain, node):
        wait_until(lambda: self.succeeds(node, f"/migrate/{grain}/{node}"), f"{grain} is placed")

    def place_grains(self):
        """Puts one grain of each kind on each node, and its copy on the next node."""
        nodes = self._settings.nodes
        for node, next_node in zip(nodes, nodes[1:] + nodes[0]):
            for kind in self._settings.kinds:
                self.place(f"{kind}-{node}", node)
                if kind in KINDS_WITH_COPY:
                    self.place(f"{kind}-{node}-copy", next_node)

    def start_workload(self, places_grains=True):
        if places_grains:
            self.place_grains()
        nodes, rate = self._settings.nodes, self._settings.calls_per_second
        self.workload = Workload(self.network, nodes, self.grains(), rate)
        if places_grains:
            calls = self.workload.calls
            wait_until(lambda: sum(call.status == "ok" for call in calls) > rate, "calls succeed")
            self.mark()

    def grains(self, with_copies=False):
        kinds = self._settings.kinds
        grains = [f"{kind}-{node}" for node in self._settings.nodes for kind in kinds]
        copies = [grain + "-copy" for grain in grains if grain.startswith(KINDS_WITH_COPY)]
        return grains + copies if with_copies else grains

    # -- Expectations

    def mark(self):
        """Measures the next recovery from now. The start of the workload is marked already."""
        self._fault_time = time.monotonic()

    def heal(self):
        self.network.heal()
        self.mark()

    def expect(self, condition, complaint):
        if not condition:
            raise Failure(complaint)

    def expect_recovery(self, event, within, through=None, except_grain=None):
        """Waits until calls through the given nodes are prompt; records the time since `mark`."""

        def measure():
            calls = [
                call
                for call in list(self.workload.calls)
                if (through is None or call.node in through) and call.grain != except_grain
            ]
            return history.recovery_time(calls, self._fault_time, time.monotonic())

        seconds = None

        def has_recovered():
            nonlocal seconds
            seconds = measure()
            return seconds is not None

        wait_until(has_recovered, f"the service has recovered after this event: {event}")
        self.recoveries.append(Recovery(event, seconds, within))

    def record_recovery(self, event, within):
        """Records the time since `mark`, for a recovery that the caller has just observed."""
        self.recoveries.append(Recovery(event, time.monotonic() - self._fault_time, within))

    def record_figure(self, text, is_acceptable):
        self.figures.append(Figure(text, is_acceptable))

    def expect_no_failed_call(self, except_grain=None):
        """Ends the workload, and requires that all of its calls have succeeded."""
        self.workload.stop()
        calls = [call for call in self.workload.calls if call.grain != except_grain]
        self.expect(all(call.status == "ok" for call in calls), history.summary(calls))

    def finish(self):
        """Ends the workloads, and returns the violations of safety in their histories."""
        found = self._finish_lists() if self.workload else []
        return found + (self.transfers.finish() if self.transfers else [])

    def _finish_lists(self):
        self.workload.stop()
        found = []

        # The last sends may still be on their way, so only a lasting violation counts.
        for _ in range(3):
            final_items = {grain: self._items(grain) for grain in self.grains(with_copies=True)}
            calls = self.workload.calls
            found = list(history.violations(calls, final_items, self._settings.loses_node))
            if not found:
                break
            time.sleep(1)
        return found

    def _items(self, grain):
        return [int(word) for word in self.call_any_node("/items/" + grain).split()]
