"""A call that an old version has handled is recognised by the next, which has one more field."""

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


configure(cluster="shop", store="shop.db")
source = Path(__file__).with_suffix(".jan").read_text()
old = start("old", source)
expect_equal(sell(old), ("200 OK", "7"))
new = start("new", source.replace("//next ", ""))
expect_equal(new.logged("^(.*) replies (.*)"), [("old", "Ok(5)"), ("new", "Ok(5)")])
old.drain()
expect_equal(sell(new), ("200 OK", "7"))
