"""Runs examples/marketplace as in production, on machines of the fault lab."""

import os
import shutil
import subprocess
import time
from pathlib import Path

from database import Database
from network import Network
from nodes import ROOT, Node
from postgresql import Server
from processes import Process, expect, run
from shoppers import ENVIRONMENT

NODES = "abc"  # each letter is the name of a node
HTTP_PORT = 8080
CLUSTER_PORT = 7000
LEDGER = "provider.db"
PARTITION_TIME = 8  # seconds, which is long enough for the other nodes to evict a node

# The second version adds a field and a step to the workflow.
SECOND_VERSION = {
    "    var failure: ?String\n": "    var failure: ?String\n    var is_screened := false\n",
    "        stage = .Packing\n": (
        '        step.sleep("screen", 300.millis)?\n'
        "        is_screened = true\n"
        "        stage = .Packing\n"
    ),
}


def build_versions(retention_seconds, is_optimised):
    """Builds the programs v1/marketplace and v2/marketplace, whose orders expire early."""
    first_version = {"expiry: 30.days": f"expiry: {retention_seconds}.seconds"}
    for version, changes in [("v1", first_version), ("v2", first_version | SECOND_VERSION)]:
        shutil.copytree(ROOT / "examples/marketplace", version)
        source = Path(version, "orders.jan")
        text = source.read_text()
        for old, new in changes.items():
            expect(text.count(old) == 1, f"orders.jan must contain {old!r} exactly once")
            text = text.replace(old, new)
        source.write_text(text)
        entry, program = f"{version}/main.jan", f"{version}/marketplace"
        if is_optimised:  # On a busy machine, this can take longer than `run` allows.
            subprocess.run(["janusc", "build", entry, "-o", program], check=True)
        else:
            shutil.copy(run("janusc", "run", "--no-run", entry), program)
    run("janusc", "schema", "diff", "v1", "v2")


class Deployment:
    """Three nodes, a payment provider, and PostgreSQL with a synchronous standby."""

    def __init__(self):
        self.network = Network()
        self.database = Database(self.network, standby="synchronous")
        self.primary = self.database.servers["primary"]
        self.version = "v1"
        self.nodes = {}
        self._provider_url = self.start_provider("provider")[1]
        run("janusc", "cert", "marketplace", "tls")
        for name in NODES:
            self.network.add(name)
            self.start(name)
        self.sites = [(self.network.address(name), HTTP_PORT) for name in NODES]

    def start_provider(self, machine):
        """Starts a provider whose ledger is MACHINE.db, and returns its process and its URL."""
        self.network.add(machine)
        command = [*self._command(machine), "--store", machine + ".db", "provider"]
        process = Process(command, machine + ".log", ENVIRONMENT)
        return process, process.await_log(r"listening on (\S+)")

    def start_node(self, machine, store, provider_url):
        command = [
            *self._command(machine),
            *["--cluster", "marketplace", "--store", store, "--tls", "tls"],
            *["--listen", f"{self.network.address(machine)}:{CLUSTER_PORT}"],
            *["--provider-url", provider_url, "--packing-time", "1s"],
            *["--purge-after", "10m"],  # the minimum for a store with a standby
        ]
        node = Node(machine, *command, env=ENVIRONMENT)
        node.await_log("listening on")
        return node

    def start(self, name):
        self.nodes[name] = self.start_node(name, self.database.url, self._provider_url)

    def expect_all_running(self):
        for name, node in self.nodes.items():
            expect(node.is_running(), f"node {name} has ended by itself")

    def kill(self, name):
        self.nodes[name].crash()
        self.start(name)

    def partition(self, name, is_from_store=False):
        others = [other for other in NODES if other != name]
        self.network.cut([name], others + (["primary", "standby"] if is_from_store else []))
        time.sleep(PARTITION_TIME)
        self.network.heal()

    def fail_over(self):
        """Cuts the power of the primary, promotes the standby, and gives it a new standby."""
        self.network.unplug("primary")
        self.primary.kill()
        self.database.promote()
        self.primary = self.database.servers["standby"]
        # The new standby must find the log that is written while it copies the data.
        self.primary.sql("ALTER SYSTEM SET wal_keep_size = '128MB'")
        self.primary.sql("SELECT pg_reload_conf()")
        self.network.plug_in("primary")
        self.server_on("primary", "new_standby").create_standby_of(self.primary).start()
        self.primary.await_standby(is_synchronous=True)

    def release(self, version):
        """Replaces the nodes one at a time."""
        self.version = version
        for name in NODES:
            self.nodes[name].drain()
            self.start(name)

    def server_on(self, machine, name):
        return Server(name, self.network.address(machine), self.network.prefix(machine))

    def _command(self, machine):
        return [
            *self.network.prefix(machine),
            os.path.abspath(f"{self.version}/marketplace"),
            *["--address", self.network.address(machine), "--port", HTTP_PORT, "--workers", 2],
        ]
