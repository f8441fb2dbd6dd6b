"""Starts the nodes of a service on Citus, and keeps them under load."""

import http.client
import itertools
import random
import threading
import time
from collections import Counter
from pathlib import Path

from citus import Schema
from nodes import ROOT, Node, configure, request
from processes import expect, run, wait_until

SOURCES = {
    "counters": Path(__file__).with_name("counters.jan"),
    "wallet": ROOT / "examples/wallet/main.jan",
}


class Service:
    """The nodes of one program on a new store."""

    def __init__(self, lab, program, count=2, url=None):
        if not Path(program).exists():
            run("janusc", "build", SOURCES[program], "-o", program)
        self._lab = lab
        self.program = program
        self.schema = Schema(lab.citus)
        configure(store=url or self.schema.url())
        self.nodes = {}
        for number in range(count):
            self.start(number)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for node in self.nodes.values():
            node.kill()

    def start(self, number, *more_options):
        """A node returns to its former address, which proves that its predecessor is dead."""
        options = ["--cluster=shop", f"--listen=127.0.0.1:{7470 + number}", *more_options]
        node = Node(f"n{number}", f"./{self.program}", *options, "--", 8080 + number)
        self.nodes[number] = node
        node.await_log("serving|is served")
        return node

    def call(self, path, body=None, headers=None):
        """Calls any node, and returns the status code and the body. 0 means no response."""
        url = f"http://127.0.0.1:{8080 + random.choice(list(self.nodes))}/{path}"
        try:
            status, text = request(url, body, headers)
        except (OSError, http.client.HTTPException) as error:
            return 0, str(error)
        return int(status.split()[0]), text

    def fetch(self, path):
        status, text = self.call(path)
        expect(status == 200, f"{path} has responded with {status}: {text}")
        return text

    def await_view(self, name):
        """Waits for the view, which a node creates after the type's table and indexes."""
        wait_until(lambda: self.schema.sql(f"SELECT to_regclass('{name}')"), f"{name} exists")

    def expect_no_eviction(self):
        for node in self.nodes.values():
            expect(node.is_running(), f"{node.name} has ended")
            expect(not node.logged("is declared dead"), f"{node.name} saw an eviction")


class Load:
    """Repeats `step` on a few threads, for as long as the `with` block lasts."""

    def __init__(self, step, threads=4, pause=0.02):
        self.steps = 0
        self._errors = []
        self._is_over = threading.Event()
        self._threads = [
            threading.Thread(target=self._repeat, args=(step, pause), daemon=True)
            for _ in range(threads)
        ]

    def _repeat(self, step, pause):
        try:
            while not self._is_over.wait(pause):
                step()
                self.steps += 1
        except Exception as error:
            self._errors.append(error)

    def __enter__(self):
        for thread in self._threads:
            thread.start()
        self.await_steps()
        return self

    def __exit__(self, error, *_):
        self._is_over.set()
        for thread in self._threads if not error else []:
            thread.join()
        if self._errors and not error:
            raise self._errors[0]

    def await_steps(self, count=50):
        goal = self.steps + count
        wait_until(lambda: self.steps >= goal or self._errors, "the load has continued")


class Adder:
    """Adds to counters. No call may fail, and in the end each counter must match its calls."""

    def __init__(self, service, numbers, timeout=20):
        self._service = service
        self._numbers = list(numbers)
        self._timeout = timeout
        self._lock = threading.Lock()
        self.added = Counter()
        self.slowest = 0

    def add(self, number=None):
        number = random.choice(self._numbers) if number is None else number
        start = time.monotonic()
        self._service.fetch(f"add?n={number}&amount={self._timeout * 1000}")
        with self._lock:
            self.added[number] += 1
            self.slowest = max(self.slowest, time.monotonic() - start)

    def check_store(self, unsure=()):
        """Each counter in `unsure` has also had a call that timed out, and may have run."""
        self._service.await_view("counters")
        rows = self._service.schema.sql("SELECT number, count FROM counters").splitlines()
        stored = dict(map(int, row.split("|")) for row in rows)
        wrong = {n: (stored.get(n), c) for n, c in self.added.items() if stored.get(n) != c}
        wrong = {n: (s, c) for n, (s, c) in wrong.items() if n not in unsure or s != c + 1}
        expect(not wrong, f"these counters differ from their calls: {wrong}")


class Payer:
    """Makes transfers between wallets. It repeats each request until the service has decided."""

    OWNERS = [f"owner{number}" for number in range(60)]

    def __init__(self, service):
        self._service = service
        self._keys = itertools.count()
        self._lock = threading.Lock()
        self.balances = dict.fromkeys(self.OWNERS, 100)
        self.transfers = 0
        for owner in self.OWNERS:
            self._submit(f"accounts/{owner}", "city=Oslo")

    def _submit(self, path, form):
        headers = {"Idempotency-Key": str(next(self._keys))}
        statuses = []

        def is_decided():
            statuses.append(self._service.call(path, form, headers)[0])
            return statuses[-1] in (200, 409)

        wait_until(is_decided, f"{path} is decided")
        return statuses[-1] == 200

    def pay(self):
        sender, receiver = random.sample(self.OWNERS, 2)
        amount = random.randint(1, 30)
        if self._submit(f"accounts/{sender}/transfers", f"to={receiver}&amount={amount}"):
            with self._lock:
                self.balances[sender] -= amount
                self.balances[receiver] += amount
                self.transfers += 1

    def check_store(self):
        def stored():
            rows = self._service.schema.sql("SELECT owner, balance FROM accounts").splitlines()
            return {owner: int(balance) for owner, balance in (row.split("|") for row in rows)}

        wait_until(lambda: stored() == self.balances, "each balance matches its transfers")
