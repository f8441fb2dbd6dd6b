"""Buyers and sellers of examples/marketplace, who keep their own records for the audit."""

import collections
import http.client
import json
import random
import secrets
import threading
import time
from dataclasses import dataclass

from processes import expect, expect_equal, wait_until

SELLER_CODE = "invitation"
ENVIRONMENT = {"JANUS_SESSION_KEY": "k" * 32, "JANUS_SELLER_CODE": SELLER_CODE}
PRICES = {  # in cents, by seller and product
    (seller, f"item{number}"): 101 + 37 * number + 1000 * index
    for index, seller in enumerate(["ann", "bob", "cy"])
    for number in range(4)
}
SCARCE_PRODUCT = ("ann", "item0")  # it is supplied so slowly that buyers find it sold out
AMPLE_SUPPLY = 1_000_000
REQUEST_TIMEOUT = 7  # seconds; this is longer than the timeout of an ask
RETRY_TIMEOUT = 90  # seconds; no fault of the drill lasts nearly as long
# The provider fails 27% of the requests, and the delay between two refunds doubles up to a minute.
# This many seconds allow for 15 attempts.
ORDER_TIMEOUT = 600
POLL_INTERVAL = 0.5  # seconds
FINAL_STATUSES = ("Done", "Failed", "Cancelled")


class User:
    """Sends each request to any of the `sites`, which are pairs of a host and a port."""

    def __init__(self, name, sites, token=None):
        self.name = name
        self.token = token
        self._sites = sites

    def request(self, method, path, body=None, is_keyed=False):
        """Repeats a request until its outcome is known, and returns the status and the JSON."""
        headers = {"Idempotency-Key": secrets.token_hex(6)} if is_keyed else {}
        outcome = None

        def is_known():
            nonlocal outcome
            try:
                if not self.token:
                    self._sign_in()
                response, text = self._send(method, path, body, headers)
            except (OSError, http.client.HTTPException):
                return False
            if response.status == 401:
                self.token = None
            if response.status in (401, 429) or response.status >= 500:
                return False
            outcome = response.status, json.loads(text)
            return True

        wait_until(is_known, f"{method} {path} has an outcome", RETRY_TIMEOUT, interval=0.2)
        return outcome

    def get(self, path):
        return self._expect_success(path, *self.request("GET", path))

    def call(self, path, **fields):
        return self._expect_success(path, *self.request("POST", path, fields, is_keyed=True))

    def _expect_success(self, path, status, value):
        expect(status == 200, f"{path} has responded with {status}: {value}")
        return value

    def _sign_in(self):
        code = SELLER_CODE if any(seller == self.name for seller, _ in PRICES) else ""
        credentials = {"name": self.name, "password": "password", "seller_code": code}
        response, _ = self._send("POST", "/sign-in", credentials, {})
        if response.status == 204:
            self.token = response.headers["Set-Cookie"].split(";")[0].removeprefix("session=")

    def _send(self, method, path, body, headers):
        headers = {"Content-Type": "application/json", **headers}
        if self.token:
            headers["Cookie"] = f"session={self.token}"
        host, port = random.choice(self._sites)
        connection = http.client.HTTPConnection(host, port, timeout=REQUEST_TIMEOUT)
        try:
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            response = connection.getresponse()
            return response, response.read()
        finally:
            connection.close()


@dataclass
class Order:
    """What a buyer knows about one checkout."""

    buyer: User
    quantities: dict  # by seller and product
    id: str | None = None
    status: str | None = None  # the final status, or "Refused" for a checkout that made no order
    failure: str | None = None
    was_stuck: bool = False
    progress: dict | None = None  # the latest value of the view, while the order is open

    def path(self):
        return f"/api/Order/{self.buyer.name}/{self.id}"

    def total(self):
        return sum(PRICES[product] * count for product, count in self.quantities.items())


class Shoppers:
    """Runs a thread for each buyer, who checks out about once in `period` seconds."""

    def __init__(self, sites, buyer_count, period):
        self.orders = []
        self.supplied = collections.Counter()
        self.supply_lock = threading.Lock()  # while it is held, `supplied` is exact
        self.sellers = {seller: User(seller, sites) for seller, _ in PRICES}
        self.buyers = [User(f"buyer{number}", sites) for number in range(buyer_count)]
        self.stopping = threading.Event()
        self._period = period
        self._errors = []
        self._threads = []
        for product in PRICES:
            self._supply(product, 3 if product == SCARCE_PRODUCT else AMPLE_SUPPLY)
        for buyer in self.buyers:  # hundreds of sign-ins at once would saturate a small machine
            buyer.get("/me")
        self.start_thread(self._keep_supplying)
        for buyer in self.buyers:
            self.start_thread(self._keep_buying, buyer)

    def start_thread(self, function, *arguments):
        """Runs a function that returns after `stopping` is set. `check` raises its exception."""

        def record_error():
            try:
                function(*arguments)
            except Exception as error:
                self._errors.append(error)

        self._threads.append(threading.Thread(target=record_error, daemon=True))
        self._threads[-1].start()

    def check(self):
        if self._errors:
            raise self._errors[0]

    def finished_count(self):
        self.check()
        return sum(order.status in FINAL_STATUSES for order in self.orders)

    def stop(self):
        """Starts no further checkout, and waits until every order has ended."""
        self.stopping.set()

        def has_ended():
            self.check()
            return not any(thread.is_alive() for thread in self._threads)

        wait_until(has_ended, "all orders have ended", ORDER_TIMEOUT)

    def open_orders(self):
        return [f"{order.path()}: {order.progress}" for order in self.orders if not order.status]

    def summary(self):
        outcomes = collections.Counter(order.failure or order.status for order in self.orders)
        stuck = sum(order.was_stuck for order in self.orders)
        return f"{len(self.orders)} orders: {dict(outcomes)}; {stuck} were stuck for a while"

    def _supply(self, product, quantity):
        seller, name = product
        with self.supply_lock:
            path = f"/api/Product/{seller}/{name}/Offer"
            self.sellers[seller].call(path, price=PRICES[product], quantity=quantity)
            self.supplied[product] += quantity

    def _keep_supplying(self):
        # The pause keeps the seller's idempotency keys of one hour within their limit.
        while not self.stopping.wait(30):
            self._supply(SCARCE_PRODUCT, len(self.buyers) // 2)

    def _keep_buying(self, buyer):
        due = time.monotonic() + random.uniform(0, self._period)
        while not self.stopping.wait(due - time.monotonic()):
            due = time.monotonic() + self._period * random.uniform(0.5, 1.5)
            order = self._check_out(buyer)
            if order.id:
                self._follow(order)

    def _check_out(self, buyer):
        products = random.sample(list(PRICES), random.randint(1, 2))
        order = Order(buyer, {product: random.randint(1, 3) for product in products})
        self._put(buyer, order.quantities)
        self.orders.append(order)
        status, reply = buyer.request("POST", f"/api/Cart/{buyer.name}/CheckOut", {}, is_keyed=True)
        if status == 200:
            order.id = reply
        else:
            expect_equal((status, reply["error"]), (409, "sold_out"))
            order.status, order.failure = "Refused", reply["error"]
            self._put(buyer, dict.fromkeys(products, 0))
        return order

    def _put(self, buyer, quantities):
        for (seller, name), quantity in quantities.items():
            line = {"seller": seller, "product": name, "price": PRICES[seller, name]}
            buyer.call(f"/api/Cart/{buyer.name}/Put", quantity=quantity, **line)

    def _follow(self, order):
        will_cancel = random.random() < 0.1
        view = order.path() + "/Track"
        while (progress := order.buyer.get(view))["status"] not in FINAL_STATUSES:
            order.progress = progress
            order.was_stuck |= progress["status"] == "Stuck"
            if will_cancel and progress["stage"] == "Packing":
                order.buyer.request("POST", order.path() + "/Cancel", {})
                will_cancel = False
            time.sleep(POLL_INTERVAL)
        order.status, order.failure = progress["status"], progress["failure"]
