"""A call that an old version has handled is recognised by the next, which has one more field.

The old version refuses that field from a client, also if a new front end has accepted it.
"""

import json
from pathlib import Path

from nodes import configure, join, request
from processes import expect_equal


def start(name, text):
    Path(name).mkdir()
    Path(name, "till.jan").write_text(text)
    node = join(name, "janusc", "run", f"{name}/till.jan")
    node.url = "http://127.0.0.1:" + node.await_log(r"^port (\d+)")
    return node


def sell(node):
    headers = {"Content-Type": "application/json", "Idempotency-Key": "b"}
    return request(f"{node.url}/api/Till/rome/Sell", '{"price": 7}', headers)


def send(node, case, arguments):
    """Returns the status, and the reply or the first clause of the failure's message."""
    url = f"{node.url}/api/Till/rome/{case}"
    status, text = request(url, json.dumps(arguments), {"Content-Type": "application/json"})
    return status, text if status == "200 OK" else json.loads(text)["message"].split(";")[0]


configure(cluster="shop", store="shop.db")
source = Path(__file__).with_suffix(".jan").read_text()
old = start("old", source)
expect_equal(sell(old), ("200 OK", "7"))
new = start("new", source.replace("//next ", ""))
expect_equal(new.logged("^(.*) replies (.*)"), [("old", "Ok(5)"), ("new", "Ok(5)")])
for node in old, new:
    expect_equal(
        send(node, "Sell", {"price": 1, "note": "gift"}),
        ("400 Bad Request", "in the arguments: note: is unknown"),
    )
    expect_equal(
        send(node, "Takings", {"is_net": True}),
        ("400 Bad Request", "in the arguments: is_net: is unknown"),
    )
    expect_equal(send(node, "Sell", {"price": 0}), ("200 OK", "7"))
    expect_equal(send(node, "Takings", {}), ("200 OK", "7"))
old.drain()
expect_equal(sell(new), ("200 OK", "7"))
