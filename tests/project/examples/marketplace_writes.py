"""Counts the writes and the bytes that an order of examples/marketplace gives to PostgreSQL.

With the argument `cluster`, the marketplace runs on three nodes.
"""

import http.client
import http.server
import itertools
import json
import sys
import threading
from http.cookies import SimpleCookie

from nodes import ANY_PORT, configure, join
from processes import Process, expect, expect_equal, wait_until
from store_counts import CountingServer, Counts

BOUNDS = Counts(commits=10, statements=14, rows=14, log_bytes=10_900)
if "cluster" in sys.argv:  # The cart's node reads the order's row if another node gets the order.
    BOUNDS = BOUNDS._replace(statements=15)


class Provider(http.server.BaseHTTPRequestHandler):
    def do_PUT(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


def post(path, **fields):
    headers = {"Content-Type": "application/json", "Cookie": cookie}
    headers |= {"Janus-Client": "page", "Janus-Sequence": next(sequence)}
    connection.request("POST", path, json.dumps(fields), headers)
    response = connection.getresponse()
    body = response.read()
    expect(response.status < 300, f"{path} has responded with {response.status}: {body}")
    return response


def total(expression, grain):
    query = f"SELECT coalesce(sum({expression}), 0) FROM janus_grains WHERE type LIKE '%.{grain}'"
    return int(server.sql(query))


def totals():
    counts = {f"writes of {grain}": total("etag", grain) for grain in ("Cart", "Order", "Product")}
    counts["bytes of an ended Order"] = total("length(bytes)", "Order")
    return counts


def sign_in(name):
    response = post("/sign-in", name=name, password="correct horse", seller_code="invitation")
    return "session=" + SimpleCookie(response.headers["Set-Cookie"])["session"].value


def place_order(buyer, number):
    for product in "jam", "tea":
        post(f"/api/Cart/{buyer}/Put", seller="ann", product=product, quantity=1, price=5)
    post(f"/api/Cart/{buyer}/CheckOut")
    # Only the time of its expiry keeps a row due once its outbox is clean.
    settled = f"""SELECT count(*) = {2 * number} FROM janus_grains
        WHERE next_reminder > stored_at + 3600000 AND type ~ '[.](Cart|Order)$'"""
    wait_until(lambda: server.sql(settled) == "t", "the order has ended")


provider = http.server.HTTPServer(("127.0.0.1", 0), Provider)
threading.Thread(target=provider.serve_forever, daemon=True).start()
server = CountingServer()
environment = {
    "JANUS_SESSION_KEY": "k" * 32,
    "JANUS_SELLER_CODE": "invitation",
    "JANUS_PACKING_TIME": "200ms",
    "JANUS_PROVIDER_URL": f"http://127.0.0.1:{provider.server_port}",
}
command = ["marketplace", "--store", server.url(), "--port", 0]
if "cluster" in sys.argv:
    configure(cluster="marketplace", listen=ANY_PORT)
    nodes = [join(name, *command, env=environment) for name in "abc"]
else:
    nodes = [Process(command, "node.log", environment)]
cookie = ""
sequence = itertools.count(1)
# Any node may get the order, so each must already know where the products are.
for node in nodes:
    port = int(node.await_log(r"listening on \S+:(\d+)"))
    connection = http.client.HTTPConnection("127.0.0.1", port)
    cookie = cookie or sign_in("ann")
    for name in "jam", "tea":
        post(f"/api/Product/ann/{name}/Offer", price=5, quantity=100)
wait_until(lambda: server.sql("SELECT to_regclass('products')"), "the indexes and the view exist")
# The first order creates tables. It has another buyer, because a cart that posts twice in a second
# delays the cleaning of its outbox, and the search for due rows may then read the cart's row.
cookie = sign_in("bob")
place_order("bob", 1)
cookie = sign_in("ann")
post("/api/Cart/ann/Put", seller="ann", product="jam", quantity=2, price=5)  # creates the cart

# The last snapshot may still hold the order's two posts, which a later change removes.
limits = {**BOUNDS._asdict(), "bytes of an ended Order": 1_350}
writes = {f"writes of {grain}": 4 for grain in ("Cart", "Order", "Product")}
before = totals()
with server.count() as span:
    place_order("ann", 2)
cost = {name: value - before[name] for name, value in totals().items()} | span.counts._asdict()
# The two sales count as one commit, because timing and placement decide whether they share one.
sales = "SELECT count(DISTINCT xmin::text) FROM janus_grains WHERE type LIKE '%.Product'"
cost["commits"] -= int(server.sql(sales)) - 1
print(cost)
is_within_limits = all(cost[name] <= limit for name, limit in limits.items())
expect(is_within_limits, f"the order exceeds {limits}:\n{span.listing}")
expect_equal({name: cost[name] for name in writes}, writes)
expect(cost["rows"] >= sum(writes.values()), "the write-ahead log shows too few rows")
