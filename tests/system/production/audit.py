"""Compares the shoppers' records with the store of the marketplace and the provider's ledger."""

import collections
import contextlib
import sqlite3

from processes import Failure, expect, wait_until
from shoppers import PRICES

PRODUCTS = "SELECT seller, name, stock, reserved, sold, revenue FROM products"
SETTLING_TIME = 60  # seconds for which the last posts may still be on their way


def query_sqlite(path, statement):
    with contextlib.closing(sqlite3.connect(f"file:{path}?mode=ro", uri=True)) as database:
        return database.execute(statement).fetchall()


def query_postgresql(server, statement):
    return [line.split("|") for line in server.sql(statement).splitlines()]


def stock_errors(rows, supplied, shipped_orders):
    """Yields each difference between the rows of PRODUCTS and what was supplied and shipped."""
    sold = collections.Counter()
    for order in shipped_orders:
        sold.update(order.quantities)
    found = {(seller, name): tuple(map(int, numbers)) for seller, name, *numbers in rows}
    for product, price in PRICES.items():
        expected = (supplied[product] - sold[product], 0, sold[product], sold[product] * price)
        if found.get(product) != expected or expected[0] < 0:
            columns = "stock, reserved, sold and revenue"
            yield f"the {columns} of {product} are {found.get(product)} instead of {expected}"


def money_errors(ledger, shipped_orders):
    """Yields each order for which the provider has kept another amount than was due."""
    charges = "SELECT idempotency_key, cents FROM payments WHERE state = 'Charged'"
    kept = dict(query_sqlite(ledger, charges))
    due = {order.id: order.total() for order in shipped_orders}
    for id in kept.keys() | due.keys():
        if kept.get(id) != due.get(id):
            yield f"the provider has kept {kept.get(id)} for order {id} instead of {due.get(id)}"


def await_no_errors(find_errors):
    with contextlib.suppress(Failure):
        wait_until(lambda: not find_errors(), "the audit passes", SETTLING_TIME, interval=0.3)
    errors = find_errors()
    expect(not errors, "\n".join([f"the audit has found {len(errors)} errors:", *errors[:20]]))


def audit(shoppers, read_products, ledger):
    """Requires that all stock and money is exact, after the shoppers have stopped."""
    shipped = [order for order in shoppers.orders if order.status == "Done"]
    expect(shipped, "no order was shipped")
    await_no_errors(
        lambda: [
            *stock_errors(read_products(), shoppers.supplied, shipped),
            *money_errors(ledger, shipped),
        ]
    )
    revenue = sum(seller.get("/sales")["revenue"] for seller in shoppers.sellers.values())
    due = sum(order.total() for order in shipped)
    expect(revenue == due, f"the sellers see a revenue of {revenue} instead of {due}")
    print(f"the audit has passed, with {due} cents for {shoppers.summary()}")
