"""Runs service.jan."""

import json
import re

from nodes import ANY_PORT, Node, fetch
from processes import run


class Service(Node):
    """A single process, or with `node` a member of a cluster."""

    def __init__(self, store, *words, node=None, name=None, env=None):
        self.store = store + ".db"
        options = ["--store", self.store, "--admin", ANY_PORT]
        if node:
            options += ["--cluster", store, "--listen", ANY_PORT]
        env = {"JANUS_NODE": node, **(env or {})}
        super().__init__(name or node or store, "workflow_service", *options, *words, env=env)

    def get(self, path):
        port = self.await_log(r"^port (\d+)")
        return fetch(f"http://127.0.0.1:{port}/{path}")

    def state(self, *words):
        return run("janusc", "state", "--store", self.store, *words)

    def row(self, name):
        return json.loads(self.state("--json", "get", "service.Flow", name))

    def metric(self, pattern):
        """Returns the sum of the series that match."""
        text = fetch(self.admin_url() + "/metrics")
        return sum(map(int, re.findall(rf"^janus_{pattern}\S* (\d+)$", text, re.MULTILINE)))

    def effects(self):
        """Returns the ids of the effects that have begun in this process."""
        return self.logged(r"the effect (.*) begins")
