"""Three nodes on PostgreSQL are replaced under load by nodes that take five seconds to start."""

import itertools
import random
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from nodes import ANY_PORT, configure, fetch, join, request
from postgresql import Server
from processes import expect, expect_equal, wait_until

PROGRAM = ["janusc", "run", Path(__file__).with_name("life_cycle.jan"), "--", "slow"]
CUSTOMERS = 4


def start(name, *words):
    """Returns the node and its URL as soon as a load balancer would send it requests."""
    node = join(name, *PROGRAM, *words)
    wait_until(lambda: request(node.admin_url() + "/readyz")[0] == "200 OK", f"{name} is ready")
    ports = node.logged(r"port (\d+)")
    expect(ports, f"{name} is ready before its port is open")
    return node, f"http://127.0.0.1:{ports[0]}"


def customer():
    """Buys from a new grain and from an earlier one in turn. Any failed call raises an error."""
    while not is_over.is_set():
        new = next(numbers)
        for number in new, random.choice(bought or [new]):
            expect_equal(fetch(f"{random.choice(urls)}/buy/{number}"), "120")
        bought.append(new)


server = Server().create().start()
configure(store=server.url(), cluster="shop", listen=ANY_PORT, admin=ANY_PORT, drain_delay="1s")
nodes, urls = map(list, zip(start("a"), start("b", "run"), start("c")))
numbers, bought, is_over = itertools.count(), [], threading.Event()
with ThreadPoolExecutor(CUSTOMERS) as pool:
    customers = [pool.submit(customer) for _ in range(CUSTOMERS)]
    try:
        for place, name in enumerate("def"):
            old = nodes[place]
            nodes[place], urls[place] = start(name)
            old.drain()
            expect(not old.logged("can mail: false"), "an order has found the mailer gone")
    finally:
        is_over.set()
    for running in customers:
        running.result()
expect(bought, "no customer has bought anything")
expect_equal({fetch(f"{urls[0]}/average/{number}") for number in bought}, {"120"})
print(f"{2 * len(bought)} calls to {len(bought)} grains")
