"""Counts the writes and the bytes that an order of examples/marketplace gives to PostgreSQL."""

import http.client
import http.server
import itertools
import json
import threading
from http.cookies import SimpleCookie

from postgresql import Server
from processes import Process, expect, expect_equal, wait_until

ORDERS = 5
# The server also prunes and splits pages, so this bound is a tenth above the usual value.
MAX_LOG_BYTES = 10_900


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
    counts["log"] = int(server.sql("SELECT pg_current_wal_insert_lsn() - '0/0'"))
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
server = Server().create().start()
environment = {
    "JANUS_SESSION_KEY": "k" * 32,
    "JANUS_SELLER_CODE": "invitation",
    "JANUS_PACKING_TIME": "200ms",
    "JANUS_PROVIDER_URL": f"http://127.0.0.1:{provider.server_port}",
}
node = Process(["marketplace", "--store", server.url(), "--port", 0], "node.log", environment)
port = int(node.await_log(r"listening on \S+:(\d+)"))
connection = http.client.HTTPConnection("127.0.0.1", port)
sequence = itertools.count(1)
cookie = ""
signed_in = post("/sign-in", name="ann", password="correct horse", seller_code="invitation")
cookie = "session=" + SimpleCookie(signed_in.headers["Set-Cookie"])["session"].value
for name in "jam", "tea":
    post(f"/api/Product/ann/{name}/Offer", price=5, quantity=100)

# A slow machine can make an order repeat a step, so the cheapest order counts.
costs = []
for order in range(1, ORDERS + 1):
    before = totals()
    place_order(order)
    costs.append({name: value - before[name] for name, value in totals().items()})
lowest = {name: min(cost[name] for cost in costs) for name in costs[0]}
print(costs)
log_bytes = lowest.pop("log")
expect_equal([lowest[f"writes of {grain}"] for grain in ("Cart", "Order", "Product")], [4, 4, 4])
# The last snapshot may still hold the order's two posts, which a later change removes.
expect(lowest["bytes of an ended Order"] <= 1_350, f"an order takes too much space: {costs}")
expect(log_bytes <= MAX_LOG_BYTES, f"an order writes too much to the log: {costs}")
