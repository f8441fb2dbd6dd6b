"""When all nodes are stopped together, `on_deactivate` still reaches the grains of other nodes."""

import signal
from pathlib import Path

from nodes import configure, join
from processes import expect, expect_output

configure(cluster="shop", store="shop.db")
program = ["janusc", "run", Path(__file__).with_name("flush.jan"), "--"]

for total in 60, 120, 180:
    nodes = [join(name, *program, "--serve") for name in "ab"] + [join("c", *program, "fill")]
    nodes[-1].await_log("filled")
    for node in nodes:
        node.signal(signal.SIGTERM)
    for node in nodes:
        node.expect_exit()
        expect(not node.logged("lost: "), "a flush has failed")
    expect_output(f"total {total}\n", *program)
