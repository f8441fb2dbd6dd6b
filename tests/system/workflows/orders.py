"""Checks that orders conserve stock and money on three nodes, through kills, a rolling upgrade that
adds a step, and its rollback. The optional arguments are the number of kills, and `postgresql`."""

import http.client
import http.server
import random
import sqlite3
import sys
import threading
from collections import Counter, defaultdict
from contextlib import closing, suppress
from pathlib import Path

from nodes import Node, configure, request
from postgresql import Server
from processes import expect, expect_equal, run, wait_until

KILLS = int(sys.argv[1]) if sys.argv[1:] else 12
# A node always returns to the same address, which proves that its predecessor is dead.
NETWORK = f"127.{random.randint(2, 251)}.{random.randint(0, 255)}"


class Bank(http.server.BaseHTTPRequestHandler):
    """Takes money once for each idempotency key, and loses some of its responses."""

    lock = threading.Lock()
    charges = {}  # the order and the amount, by key
    calls = defaultdict(Counter)  # by action and order
    is_insurer_away = False

    def do_POST(self):
        _, action, order, amount = self.path.split("/")
        status = 402 if action == "charge" and int(order) % 7 == 0 else 200
        with Bank.lock:
            Bank.calls[action][int(order)] += 1
            if action == "charge" and status == 200:
                Bank.charges[self.headers["Idempotency-Key"]] = int(order), int(amount)
        is_lost = random.random() < 0.1 or (action == "insure" and Bank.is_insurer_away)
        with suppress(OSError):
            self.send_response(503 if is_lost else status)
            self.send_header("Content-Length", "0")
            self.end_headers()

    def log_message(self, *_):
        pass


def build(version, line):
    """`line` says what becomes of the new step."""
    before, rest = Path(__file__).with_name("orders.jan").read_text().split(" // new: ")
    step, after = rest.split("\n", 1)
    Path(version).mkdir()
    Path(version, "orders.jan").write_text(f"{before} {line.format(step)}\n{after}")
    return run("janusc", "run", "--no-run", f"{version}/orders.jan")


def start(number, program):
    options = "--cluster=shop", f"--listen={NETWORK}.{number}:7470"
    node = Node(f"n{number}", program, *options, f"http://127.0.0.1:{bank.server_port}")
    node.program = program
    node.url = "http://127.0.0.1:" + node.await_log(r"^port (\d+)")
    nodes[number] = node


def call(path):
    def has_succeeded():
        with suppress(OSError, http.client.HTTPException):
            return request(f"{nodes[random.randint(1, 3)].url}/{path}")[0] == "200 OK"

    wait_until(has_succeeded, f"{path} succeeds")


def place_orders():
    for _ in range(4):
        number = len(counts)
        counts.append(random.randint(1, 9))
        call(f"start/{number}/{counts[number]}")
        if counts[number] > 6 and random.random() < 0.8:
            call(f"decide/{number}/{random.randint(0, 3)}")
        if random.random() < 0.2:
            call(f"cancel/{max(number - random.randint(0, 6), 0)}/0")


def kill(times):
    for _ in range(times):
        place_orders()
        number = random.randint(1, 3)
        nodes[number].crash()
        start(number, nodes[number].program)


def deploy(program, kills_per_node):
    for number in nodes:
        place_orders()
        nodes[number].drain()
        start(number, program)
        kill(kills_per_node)


def select(query):
    if server:
        rows = [line.split("|") for line in server.sql("SELECT " + query).splitlines()]
        return [[cell if cell.isalpha() else int(cell) for cell in row] for row in rows]
    with closing(sqlite3.connect("shop.db", timeout=60)) as store:
        return store.execute("SELECT " + query).fetchall()


def await_none(condition):
    query = f"number FROM orders WHERE {condition}"
    wait_until(lambda: not select(query), f"no order has {condition}", seconds=700, interval=0.5)


old, new = build("old", ""), build("new", "{}")
retired = build("retired", "if step.retired do {} end")
bank = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Bank)
threading.Thread(target=bank.serve_forever, daemon=True).start()
server = Server().create().start() if "postgresql" in sys.argv else None
configure(store=server.url() if server else "shop.db")
nodes, counts = {}, []
for member in 1, 2, 3:
    start(member, old)

share = KILLS // 12
kill(KILLS - 9 * share)
deploy(new, 2 * share)

# The rollback finds some orders at the step that it lacks. They must wait, and all others must end.
Bank.is_insurer_away = True
waiting = "number FROM orders WHERE step = 'insure' AND error <> ''"
wait_until(lambda: place_orders() or len(select(waiting)) > 3, "orders are at the new step")
deploy(old, share)
await_none("status = 'Running' OR step NOT IN ('', 'insure')")
stuck = select("number FROM orders WHERE status = 'Stuck'")
expect(stuck, "the rollback has met no order at the new step")
Bank.is_insurer_away = False
deploy(retired, 0)
await_none("status IN ('Running', 'Stuck')")

statuses = dict(select("number, status FROM orders"))
expect_equal(sorted(statuses), list(range(len(counts))))
expect_equal(set(statuses.values()) - {"Failed", "Cancelled"}, {"Done"})
sold = Counter({order: counts[order] for order in statuses if statuses[order] == "Done"})
for item, available, reserved, shipped in select("item, available, reserved, shipped FROM stock"):
    total = sum(count for order, count in sold.items() if order % 4 == item)
    expect_equal((available, reserved, shipped), (100000 - total, 0, total))
paid = Counter()
for order, amount in Bank.charges.values():
    paid[order] += 0 if order in Bank.calls["refund"] else amount
expect_equal(+paid, sold)
expect_equal(max(Bank.calls["mail"].values()), 1)
for node in nodes.values():
    node.crash()  # On Citus, further tests run in this process.
print(f"{KILLS} kills, {dict(Counter(statuses.values()))}, {len(stuck)} paused by the rollback")
