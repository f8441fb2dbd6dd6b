"""Checks that programs written for one node print the same output on three nodes.

Programs with sockets are tested in tests/system/net.
"""

import re

from nodes import ROOT, configure, join
from processes import expect_equal, run

for example in "kv_store", "lobby":
    configure(cluster="shop", store=example + ".db")
    hosts = [join(name, example, "--serve") for name in "ab"]
    source = (ROOT / "examples" / example / "main.jan").read_text()
    expect_equal(run(example).splitlines(), re.findall("(?m)^// expect: (.*)", source))
    for host in hosts:
        host.drain()
