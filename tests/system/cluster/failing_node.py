"""A node on which `on_activate` fails gets no grains. Keys that fail everywhere harm no node."""

import re
from pathlib import Path

from nodes import ANY_PORT, configure, fetch, join, request
from processes import await_output, expect, expect_equal, expect_output, wait_until

PROGRAM = ["janusc", "run", Path(__file__).with_suffix(".jan"), "--", "--admin", ANY_PORT]
DOCTOR = ["janusc", "cluster", "doctor"]


def start(name):
    return join(name, *PROGRAM, env={"PRICES": f"{name}.prices"}, reads_input=True)


def call(node, line):
    node.send(line)
    return node.await_log(f"^{line}: (.*)$")


def is_ready(node):
    return request(node.admin_url() + "/readyz")[0] == "200 OK"


def count_trials(node):
    pattern = r'^janus_\w*migrations_total\{.*"activation".*\} (\d+)'
    return sum(map(int, re.findall(pattern, fetch(node.admin_url() + "/metrics"), re.MULTILINE)))


configure(cluster="shop", listen=ANY_PORT, store="shop.db")
Path("healthy.prices").touch()
healthy = start("healthy")
expect_equal(call(healthy, "0 10"), "0 failed, total 10")

# The node lacks the file. The grains that land there take their calls to the other node.
lacking = start("lacking")
expect_equal(call(lacking, "10 30"), "0 failed, total 20")
wait_until(lambda: not is_ready(lacking), "the node without the file is not ready")
await_output("node 'lacking': cannot activate the grains of", *DOCTOR)
expect_equal(call(lacking, "0 40"), "0 failed, total 70")
expect(is_ready(healthy), "the healthy node is not ready")

# It notices the repair without any call.
Path("lacking.prices").touch()
wait_until(lambda: is_ready(lacking), "the repaired node is ready")
await_output("no problems found", *DOCTOR)
expect_equal(call(healthy, "0 40"), "0 failed, total 110")

# A grain that fails everywhere is tried once on the other node, and proves nothing.
trials = count_trials(healthy) + count_trials(lacking)
for node, line in (healthy, "-5 0"), (lacking, "-5 0"), (healthy, "-05 0"), (lacking, "-05 0"):
    expect_equal(call(node, line), "5 failed, total 0")
expect_equal(count_trials(healthy) + count_trials(lacking), trials + 5)
expect(is_ready(healthy) and is_ready(lacking), "rejected keys have made a node unready")
expect_output("no problems found", *DOCTOR)
