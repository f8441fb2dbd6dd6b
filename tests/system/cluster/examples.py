"""Checks that a program written for one node, examples/kv_store, works unchanged on three nodes.

Programs with sockets are tested in tests/system/net.
"""

import json

from nodes import configure, fetch, join, request
from processes import expect_equal

configure(cluster="shop", store="kv_store.db")
nodes = [join(name, "kv_store", "--port", 0) for name in "abc"]
sites = ["http://127.0.0.1:" + node.await_log(r"served on port (\d+)") for node in nodes]
entries = [[f"key{number:02}", f"value {number}"] for number in range(30)]
for number, (key, value) in enumerate(entries):
    status, _ = request(f"{sites[number % 3]}/keys/{key}", value, method="PUT")
    expect_equal(status, "204 No Content")
for node, site in zip(nodes, sites):
    expect_equal(json.loads(fetch(site + "/keys")), {"entries": entries, "next": None})
    node.drain()
