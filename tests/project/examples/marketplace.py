"""Lets buyers use examples/marketplace on three nodes through a kill -9, and audits the result."""

import sys

from nodes import ANY_PORT, ROOT, Node
from processes import Process, expect_equal, wait_until

sys.path.append(str(ROOT / "tests/system/production"))

import audit
from shoppers import ENVIRONMENT, Shoppers

BUYER_COUNT = 6


def start(name):
    options = ["--cluster", "marketplace", "--store", "marketplace.db", "--listen", ANY_PORT]
    options += ["--port", 0, "--provider-url", provider_url, "--packing-time", "200ms"]
    return Node(name, "marketplace", *options, env=ENVIRONMENT)


def site_of(node):
    return "127.0.0.1", int(node.await_log(r"listening on \S+:(\d+)"))


def await_more_orders():
    goal = shoppers.finished_count() + 2 * BUYER_COUNT
    wait_until(lambda: shoppers.finished_count() >= goal, f"{goal} orders have ended")


command = ["marketplace", "--store", "provider.db", "--port", 0, "provider"]
provider_url = Process(command, "provider.log", ENVIRONMENT).await_log(r"listening on (\S+)")
nodes = [start(name) for name in "abc"]
sites = [site_of(node) for node in nodes]

shoppers = Shoppers(sites, BUYER_COUNT, period=0.1)
await_more_orders()
nodes[1].crash()
await_more_orders()
shoppers.stop()

# With the other nodes killed too, the orders and everything that is audited come from the store.
nodes[0].crash()
nodes[2].crash()
sites[:] = [site_of(start("d"))]
orders = [order for order in shoppers.orders if order.id]
for order in orders:
    status = order.buyer.get(order.path() + "/Track")["status"]
    expect_equal((order.path(), status), (order.path(), order.status))

order = orders[0]
other = next(buyer for buyer in shoppers.buyers if buyer is not order.buyer)
negative = {"seller": "ann", "product": "item1", "quantity": -1, "price": 138}
offer = {"price": 1, "quantity": 1}
for status, method, path, body in [
    (403, "GET", order.path() + "/Track", None),
    (403, "POST", order.path() + "/Cancel", {}),
    (403, "GET", f"/api/Cart/{order.buyer.name}/Show", None),
    (403, "POST", "/api/Product/ann/item1/Offer", offer),
    (403, "POST", f"/api/Product/{other.name}/item1/Offer", offer),
    (403, "POST", f"/api/Order/{other.name}/invented/Cancel", {}),
    (404, "POST", f"/api/Order/{other.name}/invented/Start", {"input": []}),
    (409, "POST", f"/api/Cart/{other.name}/Put", negative),
]:
    expect_equal((path, other.request(method, path, body)[0]), (path, status))

audit.audit(shoppers, lambda: audit.query_sqlite("marketplace.db", audit.PRODUCTS), "provider.db")
