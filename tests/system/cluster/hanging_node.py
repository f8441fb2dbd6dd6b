"""A node on which `on_activate` hangs gets no grains. Grains that are slow everywhere harm none."""

import itertools
from pathlib import Path

from nodes import ANY_PORT, configure, join, request
from processes import await_output, expect, expect_equal, wait_until

SOURCE = Path(__file__).with_name("failing_node.jan")
PROGRAM = ["janusc", "run", SOURCE, "--", "--admin", ANY_PORT]
DOCTOR = ["janusc", "cluster", "doctor"]
TIMED_OUT = "has not ended within"


def start(name):
    return join(name, *PROGRAM, env={"PRICES": SOURCE, "LOCK": f"{name}.lock"}, reads_input=True)


def call(node, line):
    node.send(line)
    return node.await_log(f"^{line}: (.*)$")


def await_replies(node, line):
    lines = ("0" * zeros + line for zeros in itertools.count(1))  # each has its own log line
    wait_until(lambda: call(node, next(lines)).startswith("0 failed"), "all reply", interval=1)


def is_ready(node):
    return request(node.admin_url() + "/readyz")[0] == "200 OK"


configure(cluster="shop", listen=ANY_PORT, store="shop.db")
healthy = start("healthy")
expect_equal(call(healthy, "0 10"), "0 failed, total 10")

# The first calls time out, and their grains then leave for the other node.
Path("hanging.lock").touch()
hanging = start("hanging")
total = int(call(hanging, "10 30").split()[-1])
wait_until(lambda: not is_ready(hanging), "the hanging node is not ready")
await_output("node 'hanging': cannot activate the grains of", *DOCTOR)
expect_equal(call(hanging, "0 40"), f"0 failed, total {10 + total + 40}")
expect(is_ready(healthy) and not healthy.logged(TIMED_OUT), "the healthy node is affected")

Path("hanging.lock").unlink()
wait_until(lambda: is_ready(hanging), "the repaired node is ready")
hanging.drain()

# A slow grain is abandoned once, and counts against no node.
other = start("other")
call(healthy, "1000 1001")
wait_until(lambda: healthy.logged(TIMED_OUT) or other.logged(TIMED_OUT), "the grain times out")
await_replies(healthy, "1000 1001")
expect_equal(len(healthy.logged(TIMED_OUT) + other.logged(TIMED_OUT)), 1)
await_output("no problems found", *DOCTOR)

# The node has learned how slow the type is, although that took more than a minute.
first = healthy if healthy.logged(TIMED_OUT) else other
await_replies(healthy, "1001 1009")
expect_equal(len(first.logged(TIMED_OUT)), 1)
