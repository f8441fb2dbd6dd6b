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
from processes import Failure, Process, expect, expect_equal, wait_until
from store_counts import CountingServer, Counts

MAX_ORDERS = 20
BOUNDS = Counts(commits=10, statements=14, rows=14, log_bytes=10_900)
if "cluster" in sys.argv:  # The two products share a commit only if they are on the same node.
    BOUNDS = BOUNDS._replace(commits=11, statements=15)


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


def place_order(number):
    for product in "jam", "tea":
        post("/api/Cart/ann/Put", seller="ann", product=product, quantity=1, price=5)
    post("/api/Cart/ann/CheckOut")
    # Only the time of its expiry keeps a row due once its outbox is clean.
    settled = f"""SELECT count(*) = {number + 1} FROM janus_grains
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
    node, *_ = [join(name, *command, env=environment) for name in "abc"]
else:
    node = Process(command, "node.log", environment)
port = int(node.await_log(r"listening on \S+:(\d+)"))
connection = http.client.HTTPConnection("127.0.0.1", port)
sequence = itertools.count(1)
cookie = ""
signed_in = post("/sign-in", name="ann", password="correct horse", seller_code="invitation")
cookie = "session=" + SimpleCookie(signed_in.headers["Set-Cookie"])["session"].value
for name in "jam", "tea":
    post(f"/api/Product/ann/{name}/Offer", price=5, quantity=100)

# A slow machine can make an order repeat a step, and the nodes check their indexes for some time
# after the start. Both only add work, so the cheapest order counts.
# The last snapshot may still hold the order's two posts, which a later change removes.
limits = {**BOUNDS._asdict(), "bytes of an ended Order": 1_350}
writes = {f"writes of {grain}": 4 for grain in ("Cart", "Order", "Product")}
for order in range(1, MAX_ORDERS + 1):
    before = totals()
    with server.count() as span:
        place_order(order)
    cost = {name: value - before[name] for name, value in totals().items()} | span.counts._asdict()
    print(cost)
    if all(cost[name] <= limit for name, limit in (limits | writes).items()):
        break
else:
    raise Failure(f"every order exceeds {limits | writes}. The last one had:\n{span.listing}")
expect_equal({name: cost[name] for name in writes}, writes)
expect(cost["rows"] >= sum(writes.values()), "the write-ahead log shows too few rows")
