"""Checks that a program written for one node prints the same output on three nodes.

Programs with sockets are tested in tests/system/net.
"""

import re

from nodes import ROOT, configure, join
from processes import expect_equal, run

configure(cluster="shop", store="kv_store.db")
hosts = [join(name, "kv_store", "--serve") for name in "ab"]
source = (ROOT / "examples/kv_store/main.jan").read_text()
expect_equal(run("kv_store").splitlines(), re.findall("(?m)^// expect: (.*)", source))
for host in hosts:
    host.drain()
