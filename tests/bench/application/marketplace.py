"""The parts `orders` and `idle` of `./dev bench application`, which run examples/marketplace.

The part `orders` sends the same requests to shop.go.
"""

import asyncio
import contextlib
import functools
import itertools
import json
import random
import re
import time

from processes import expect_equal
from servers import Connection, Service, build_go, start_janus

SELLER_CODE = "code"
PRODUCTS = 12
PRODUCTS_PER_ORDER = 2
BUYERS = 100
ORDERS_PER_SECOND = 30
ORDER_NODES = 3
IDLE_NODES = 16
WARM_UP_SECONDS = 6


def settings(provider_port):
    return {
        "JANUS_SESSION_KEY": "k" * 32,
        "JANUS_SELLER_CODE": SELLER_CODE,
        "JANUS_PACKING_TIME": "200ms",
        "JANUS_PROVIDER_URL": f"http://127.0.0.1:{provider_port}",
    }


def start_marketplace(program, cluster_size, database, provider_port=1):
    return start_janus(database, program, cluster_size, ["--port", 0], settings(provider_port))


def start_go_shop(program, database, provider_port):
    return Service(database, [program, database.url], env=settings(provider_port))


async def accept_payments(reader, writer):
    connection = Connection(reader, writer)
    with contextlib.closing(connection), contextlib.suppress(EOFError, asyncio.CancelledError):
        while await connection.read_message():
            connection.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")


class User:
    """Calls the API as a page does, with a key for each call."""

    def __init__(self, name, connection):
        self._name = name
        self._connection = connection
        self._cookie = None
        self._sequence = itertools.count(1)

    async def _post(self, path, fields, headers=""):
        body = json.dumps(fields)
        headers += f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n"
        head, _ = await self._connection.request(f"POST {path}", headers, body)
        return head.decode()

    async def sign_in(self):
        credentials = {"name": self._name, "password": "password", "seller_code": SELLER_CODE}
        self._cookie = re.search(r"session=[^;]*", await self._post("/sign-in", credentials))[0]
        return self

    async def call(self, path, **fields):
        key = f"Janus-Client: page\r\nJanus-Sequence: {next(self._sequence)}\r\n"
        await self._post(f"/api/{path}", fields, f"Cookie: {self._cookie}\r\n{key}")

    async def order_at(self, times):
        for due in times:
            await asyncio.sleep(due - time.monotonic())
            for product in random.sample(range(PRODUCTS), PRODUCTS_PER_ORDER):
                line = {"seller": "ann", "product": f"p{product}", "quantity": 1, "price": 5}
                await self.call(f"Cart/{self._name}/Put", **line)
            await self.call(f"Cart/{self._name}/CheckOut")
        self._connection.close()


async def place_orders(database, service, seconds, tables="janus_grains"):
    """Returns the usage before and after `seconds`, and checks that all orders are shipped.

    The load is steady before and during that time, so the late work of earlier orders makes up for
    the work that is still missing at its end.
    """
    seller = await User("ann", await service.connect(0)).sign_in()
    for product in range(PRODUCTS):
        await seller.call(f"Product/ann/p{product}/Offer", price=5, quantity=1_000_000)
    buyers = [await User(f"b{n}", await service.connect(n)).sign_in() for n in range(BUYERS)]
    start = time.monotonic()
    times = sorted(
        start + second + random.random()
        for second in range(WARM_UP_SECONDS + seconds)
        for _ in range(ORDERS_PER_SECOND)
    )
    ordering = asyncio.gather(*(buyer.order_at(times[n::BUYERS]) for n, buyer in enumerate(buyers)))
    await asyncio.sleep(WARM_UP_SECONDS - 2)
    await asyncio.to_thread(database.sql, f"ANALYZE {tables}")  # as autovacuum would
    usages = []
    for second in WARM_UP_SECONDS, WARM_UP_SECONDS + seconds:
        await asyncio.sleep(start + second - time.monotonic())
        usages.append(service.usage())
    await ordering
    await asyncio.sleep(2)  # a system that needs longer has not kept up
    sold = int(database.sql("SELECT sum(sold) FROM products"))
    expect_equal(sold, PRODUCTS_PER_ORDER * len(times))
    return usages


async def measure_orders(postgresql, start, tables, seconds):
    database = postgresql.new_database()
    provider = await asyncio.start_server(accept_payments, "127.0.0.1", 0)
    with start(database, provider.sockets[0].getsockname()[1]) as service:
        before, after = await place_orders(database, service, seconds, tables)
    provider.close()
    totals = {
        "CPU microseconds": (after.cpu_seconds - before.cpu_seconds) * 1e6,
        "bytes in the log": after.log_position - before.log_position,
        "commits": postgresql.commits(before, after),
        "rows written": postgresql.rows_written(before, after),
        "statements": after.statements - before.statements,
    }
    return {name: total / (ORDERS_PER_SECOND * seconds) for name, total in totals.items()}


def measure_idle(postgresql, program, seconds):
    with start_marketplace(program, IDLE_NODES, postgresql.new_database()) as service:
        time.sleep(WARM_UP_SECONDS)
        before = service.usage()
        time.sleep(seconds)
        after = service.usage()
    totals = {
        "CPU microseconds": (after.cpu_seconds - before.cpu_seconds) * 1e6,
        "statements": after.statements - before.statements,
    }
    return {name: total / (after.seconds - before.seconds) for name, total in totals.items()}


def compare_orders(bench):
    def measure(start, tables):
        return asyncio.run(measure_orders(bench.postgresql, start, tables, bench.options.seconds))

    start = functools.partial(start_go_shop, build_go("shop"))
    systems = {"Go": functools.partial(measure, start, "carts, orders, products")}
    for build in (build for build in bench.builds if build.has("marketplace")):
        start = functools.partial(start_marketplace, build.program("marketplace"), ORDER_NODES)
        title = build.title(f"{ORDER_NODES} nodes")
        systems[title] = functools.partial(measure, start, "janus_grains")
    bench.compare(f"an order, {ORDERS_PER_SECOND}/s", systems)


def compare_idle(bench):
    systems = {
        build.title("Janus"): functools.partial(
            measure_idle, bench.postgresql, build.program("marketplace"), bench.options.seconds
        )
        for build in bench.builds
    }
    bench.compare(f"a second of {IDLE_NODES} idle nodes", systems)
