"""A node on which `on_activate` hangs gets no grains. Grains that are slow everywhere harm none."""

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
lines = ("0" * zeros + "1000 1001" for zeros in range(1, 20))
expect(any(call(healthy, line).startswith("0 failed") for line in lines), "it never replies")
expect_equal(len(healthy.logged(TIMED_OUT) + other.logged(TIMED_OUT)), 1)
await_output("no problems found", *DOCTOR)
