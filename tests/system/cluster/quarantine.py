"""Restarts processes that their own work keeps ending, until that work is quarantined.

The first argument is `single`, `cluster` or `postgresql`, which is a cluster too. Any further
arguments choose among the checks.
"""

import json
import signal
import sqlite3
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path

from nodes import ANY_PORT, Node, fetch, request
from postgresql import Server
from processes import (Failure, expect, expect_equal, expect_refusal, run, shifted_clock,
                       wait_until)

MODE = sys.argv[1]
TOKEN = "0123456789abcdef"
program = run("janusc", "run", "--no-run", Path(__file__).with_name("quarantine.jan"))


class Service:
    """Keeps the hosts of the grains running. In a cluster, another node takes the requests."""

    def __init__(self, name, store):
        self.name, self.store = name, store
        self.deaths = 0
        self.started = 0
        self.arguments = []
        self.clock = {}
        self.gateway = None if MODE == "single" else self.start("storage_nvme")
        self.hosts = [self.start() for _ in range(1 if MODE == "single" else 2)]
        for host in self.hosts:
            host.await_log(r"^port \d+")

    def start(self, offers="network_infiniband"):
        self.started += 1
        options = ["--store", self.store, "--admin", ANY_PORT, "--admin-token", TOKEN]
        options += ["--shutdown", "10m", "--drain", "20m"]  # so that `stopped` can kill a drain
        if MODE != "single":
            options += ["--cluster", self.name, "--listen", ANY_PORT, "--offers", offers]
        env = {"JANUS_NODE": None, **self.clock} if MODE == "single" else {}
        return Node(f"{self.name}{self.started}", program, *options, *self.arguments, env=env)

    def url(self, path):
        port = (self.gateway or self.hosts[0]).await_log(r"^port (\d+)")
        return f"http://127.0.0.1:{port}/{path}"

    def state(self, *words):
        return "janusc", "state", "--store", self.store, *words

    def quarantined(self):
        lines = run(*self.state("--json", "quarantine", "ls")).splitlines()
        return [json.loads(line) for line in lines]

    def has_ledger(self):
        return "@quarantine" in run(*self.state("dump"))

    def await_count(self, name, count):
        url = self.url(f"count/{name}")
        wait_until(lambda: request(url)[1] == str(count), f"{self.name}: {name} has {count}")

    def replace_ended_hosts(self, max_deaths):
        for index, host in enumerate(self.hosts):
            if not host.is_running():
                host.expect_exit(70)
                self.deaths += 1
                expect(self.deaths <= max_deaths, f"{self.name} has ended {self.deaths} processes")
                self.hosts[index] = self.start()

    def poison(self, path, work, max_deaths=3):
        """Requires that only this work is quarantined, after 3 to `max_deaths` deaths.

        Returns its id.
        """

        # The runtime gives a call up while no host is left.
        def send(url):
            with suppress(OSError):
                wait_until(lambda: request(url) and (path != "key" or self.deaths == 3), path)

        def reporters():
            self.replace_ended_hosts(max_deaths)
            return [host for host in self.hosts if host.logged("is quarantined, because")]

        threading.Thread(target=send, args=[self.url(path)], daemon=True).start()
        wait_until(reporters, f"{work} is quarantined")
        expect(self.deaths >= 3, f"{work} is quarantined after {self.deaths} deaths")
        [entry] = self.quarantined()
        expect_equal(entry["work"], work)
        admin = reporters()[0].admin_url()
        wait_until(lambda: "\njanus_quarantined 1" in fetch(admin + "/metrics"), "the metric is 1")
        login = {"Authorization": "Bearer " + TOKEN}
        report = admin + "/api/cluster"
        wait_until(lambda: entry["id"] in request(report, headers=login)[1], "the dashboard has it")
        return entry["id"]

    def restart(self, *arguments):
        self.arguments = arguments
        for host in self.hosts:
            host.await_log(r"^port \d+")
        for host in self.hosts:
            host.crash()
        self.hosts = [self.start() for _ in self.hosts]

    def stop(self):
        expect_equal(self.quarantined(), [])
        for node in filter(None, [*self.hosts, self.gateway]):
            expect_equal(node.logged("the quarantine does not work.*"), [])
            node.crash()


def post(service):
    """The neighbours of the poison are slower than it is, and ask one of themselves."""
    # At most 16 attempts run together: five deliveries, their activations and three keyed calls.
    found = service.poison("post", 'the post Msg.Poison from Box("post") to Box("target")', 6)
    for name, count in {"post": 100, "target": 2, "v0": 1, "v1": 1, "v2": 1, "v3": 4}.items():
        service.await_count(name, count)
    expect_refusal("returned to its sender", *service.state("quarantine", "release", found))
    run(*service.state("quarantine", "drop", found))
    expect_refusal("nothing is quarantined", *service.state("quarantine", "drop", found))


def returned(service):
    found = service.poison("returned", '`on_returned` for the post Msg.Refuse of Box("returned")')
    wait_until(lambda: "Msg.Refuse" in run(*service.state("dead", "ls")), "it is a dead letter")
    run(*service.state("quarantine", "drop", found))


def reminder(service):
    found = service.poison("reminder", """the reminder 'tick' of Box("reminder")""")
    service.restart("fixed")
    service.await_count("reminder", 0)
    run(*service.state("quarantine", "release", found))
    service.await_count("reminder", 1)


def crowd(service):
    """One of 16 reminders ends the process while the others are running."""
    found = service.poison("crowd", """the reminder 'tick' of Box("culprit")""", 7)
    for number in range(15):
        service.await_count(f"slow{number}", 1)
    run(*service.state("quarantine", "drop", found))


def stopped(service):
    """The hosts are told to stop and then killed, each time while the same reminder runs."""
    fetch(service.url("stopped"))
    for stop in signal.SIGTERM, signal.SIGINT, signal.SIGTERM, signal.SIGINT:
        wait_until(lambda: any(host.logged("the hook waits") for host in service.hosts), "it runs")
        for host in service.hosts:
            host.await_log(r"^port \d+")
            host.signal(stop)
        wait_until(lambda: not service.has_ledger(), "the attempt is forgotten")
        for host in service.hosts:
            host.kill()
        service.hosts = [service.start() for _ in service.hosts]
    Path("may end").touch()
    service.await_count("stopped", 1)


def dropped(service):
    found = service.poison("dropped", """the reminder 'tick' of Box("dropped")""")
    show = service.state("get", "quarantine.Box", "dropped")
    expect("tick" in run(*show), "the reminder is not stored")
    run(*service.state("quarantine", "drop", found))
    wait_until(lambda: "tick" not in run(*show), "the reminder is skipped")
    service.await_count("dropped", 0)


def chain(service):
    """Each attempt commits a successor with a new name before it ends the process."""

    def is_contained():
        service.replace_ended_hosts(6)
        return len(service.quarantined()) == 2

    fetch(service.url("chain"))
    wait_until(is_contained, "two reminders are quarantined")
    service.await_count("chain", service.deaths)  # an overdue reminder would precede the call
    service.restart("fixed")
    for entry in service.quarantined():
        run(*service.state("quarantine", "drop", entry["id"]))


def activation(service):
    found = service.poison("activation", 'the activation or expiry of Box("cursed")')
    expect(request(service.url("count/cursed"))[0] != "200 OK", "the grain is active")
    service.restart("fixed")
    run(*service.state("quarantine", "release", found))
    service.await_count("cursed", 1)


def retried(service):
    """The activation ends one process after the first pause, and succeeds after the second."""
    service.poison("activation", 'the activation or expiry of Box("cursed")')
    [first] = service.quarantined()
    service.clock = shifted_clock("+2h")
    service.restart()

    def is_quarantined_again():
        service.replace_ended_hosts(4)
        with suppress(OSError, Failure):
            request(service.url("count/cursed"))
        return service.quarantined()[0]["at_ms"] > first["at_ms"]

    wait_until(is_quarantined_again, "the activation is quarantined again")
    expect_equal(service.deaths, 4)
    service.clock = shifted_clock("+4h")
    service.restart("fixed")
    service.await_count("cursed", 1)
    wait_until(lambda: not service.quarantined(), "the activation has left the list")


def expiry(service, path="expiry", lease="lease"):
    found = service.poison(path, f'the activation or expiry of Lease("{lease}")')
    service.restart("fixed")
    run(*service.state("quarantine", "release", found))
    wait_until(lambda: "Lease" not in run(*service.state("ls")), "the grain has expired")


def farewell(service):
    """The hook commits a change and a post before it ends the process."""
    expiry(service, "farewell", "farewell")


def key(service):
    found = service.poison("key", 'the keyed call Msg.Poison to Box("keyed")')
    expect(request(service.url("key"))[0] != "200 OK", "the call has run")
    service.restart("fixed")
    run(*service.state("quarantine", "release", found))
    wait_until(lambda: request(service.url("key"))[0] == "200 OK", "the call succeeds")
    service.await_count("keyed", 1)


def backfill(service):
    """No grain is used while the columns of one row end the process."""
    service.restart("fixed")
    for name in "after", "bad", "good":
        wait_until(lambda: request(service.url(f"shelf/{name}"))[0] == "200 OK", "it is stored")
    for host in service.hosts:
        host.await_log(r"^port \d+")
        host.drain()
    for name in "after", "bad", "good":
        run(*service.state("set", "quarantine.Shelf", name, "count", 7))
    service.arguments = []
    service.hosts = [service.start() for _ in service.hosts]

    def is_contained():
        service.replace_ended_hosts(3)  # the three rows are one page
        return service.quarantined()

    wait_until(is_contained, "the row is quarantined")
    [entry] = service.quarantined()
    expect_equal(entry["work"], 'the backfill of quarantine.Shelf("bad")')
    assert request(service.url("shelves"))[0] != "200 OK", "a query has left the row out"
    run(*service.state("rm", "quarantine.Shelf", "bad"))
    wait_until(lambda: request(service.url("shelves"))[1] == "2", "the other rows are indexed")
    run(*service.state("quarantine", "release", entry["id"]))


def page(service):
    """A large page of the backfill is one attempt, until it has ended a process."""
    service.restart("fixed")
    for name in *(f"{number:03}" for number in range(260)), "bad":
        fetch(service.url(f"shelf/{name}"))
    service.hosts[0].drain()
    with closing(sqlite3.connect(service.store, isolation_level=None)) as database:
        [(table,)] = database.execute("SELECT name FROM janus_types WHERE type LIKE '%Shelf'")
        database.execute(f"UPDATE {table} SET indexed_fields = NULL, plain_fields = NULL")
    service.arguments = []
    service.hosts = [service.start()]
    wait_until(lambda: service.replace_ended_hosts(10) or service.quarantined(), "it is contained")
    [entry] = service.quarantined()
    expect_equal(entry["work"], 'the backfill of quarantine.Shelf("bad")')
    run(*service.state("rm", "quarantine.Shelf", "bad"))
    run(*service.state("quarantine", "release", entry["id"]))


def backlog(service):
    """Kills the hosts while they recover posts, none of which may be blamed."""
    fetch(service.url("backlog"))
    for _ in range(2):
        service.restart()
        url = service.url("count/b0")
        before = request(url)[1]
        wait_until(lambda: request(url)[1] != before or before == "200", "progress", interval=0.01)
    service.restart()
    for number in range(10):
        service.await_count(f"b{number}", 200)


def check(scenario):
    name = scenario.__name__
    if MODE == "postgresql":
        server.sql("DROP SCHEMA public CASCADE; CREATE SCHEMA public")
    service = Service(name, server.url() if MODE == "postgresql" else name + ".db")
    scenario(service)
    service.stop()


scenarios = [post, returned, reminder, dropped, chain, activation, expiry, farewell, backlog]
scenarios += [crowd, stopped]
scenarios += [backfill, page, retried] if MODE == "single" else [backfill, key]
chosen = [one for one in scenarios if one.__name__ in sys.argv[2:]]
server = Server().create().start() if MODE == "postgresql" else None
with ThreadPoolExecutor({"single": len(scenarios), "cluster": 3, "postgresql": 1}[MODE]) as pool:
    list(pool.map(check, chosen or scenarios))
