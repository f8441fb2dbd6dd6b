"""Repairs grains that cannot be activated, while their nodes run and callers keep calling.

The optional argument is an engine, which is `sqlite` or `postgresql`.
"""

import sys
import threading
from contextlib import contextmanager
from pathlib import Path

from nodes import ANY_PORT, Node, configure, fetch, request
from postgresql import Server
from processes import Process, expect, expect_equal, expect_output, expect_refusal, run, wait_until
from sqlite_store import on_grains

STATE = "janusc", "state"
COUNTER = "operated.Counter"
program = run("janusc", "run", "--no-run", Path(__file__).with_name("operated.jan"))


def start(name, *options):
    node = Node(name, program, *options, env=None if options else {"JANUS_NODE": None})
    node.url = "http://127.0.0.1:" + node.await_log(r"^port (\d+)")
    return node


def count(node, name):
    status, text = request(f"{node.url}/{name}/0")
    return int(text) if status == "200 OK" else None


@contextmanager
def calling(nodes, name, before, after):
    """Reads a counter through all nodes. No reply may show a state between `before` and `after`."""
    seen = {node: set() for node in nodes}

    def call(node):
        values = seen[node]
        wait_until(lambda: values.add(count(node, name)) or after in values, name, interval=0.01)

    for node in nodes:
        expect_equal(count(node, name), before)
    callers = [threading.Thread(target=call, args=[node], daemon=True) for node in nodes]
    for caller in callers:
        caller.start()
    yield
    for caller in callers:
        caller.join()
    for values in seen.values():
        expect_equal(values - {None, before}, {after})
    expect_equal(fetch(f"{nodes[0].url}/{name}/1"), str(after + 1))
    expect_equal(count(nodes[-1], name), after + 1)


def set_while_busy(nodes, name):
    """Sets a counter to a million while it counts asks, none of which may fail or get lost."""
    replies, is_done = [], threading.Event()

    def call(node):
        while not is_done.is_set():
            replies.append(request(f"{node.url}/{name}/1"))

    fetch(f"{nodes[0].url}/{name}/2000")
    callers = [threading.Thread(target=call, args=[node], daemon=True) for node in nodes * 2]
    for caller in callers:
        caller.start()
    run(*STATE, "set", "Counter", name, "count", 10**6)
    wait_until(lambda: count(nodes[-1], name) > 10**6, "the grain continues")
    is_done.set()
    for caller in callers:
        caller.join()
    expect_equal({status for status, _ in replies}, {"200 OK"})
    counts = sorted(int(text) for _, text in replies)
    before = [number for number in counts if number < 10**6]
    expected = [*range(2001, 2001 + len(before)), *range(10**6 + 1, counts[-1] + 1)]
    expect_equal(counts, expected)
    expect_equal(count(nodes[0], name), counts[-1])


def check(store, execute):
    def change_row(name, change):
        execute(f"UPDATE grains SET {change} WHERE etag > 0 AND length(key) = {len(name) + 4}")

    configure(store=store)
    names = one, whole, removed, crashing, alone = ["x" * size for size in range(1, 6)]
    single = start("single")
    for name in names:
        fetch(f"{single.url}/{name}/7")
    fetch(f"{single.url}/{crashing}/1306")
    single.drain()
    Path("dump").write_text(run(*STATE, "dump") + "\n")
    for name in one, whole, removed, alone:
        change_row(name, "bytes = substr(bytes, 2)")

    single = start("single")
    with calling([single], alone, None, 7):
        run(*STATE, "restore", "dump", COUNTER, alone)
    set_while_busy([single], "b" * 20)
    single.drain()

    nodes = [start(name, "--cluster", "shop", "--listen", ANY_PORT) for name in "ab"]
    with calling(nodes, one, None, 7):
        expect_output("1 restored", *STATE, "restore", "dump", COUNTER, one)
    with calling(nodes, crashing, None, 5):
        run(*STATE, "set", COUNTER, crashing, "count", 5)
    expect_equal(count(nodes[0], removed), None)
    run(*STATE, "rm", COUNTER, removed)
    for node in nodes:
        wait_until(lambda: count(node, removed) == 0, "the removed grain starts again")
    with (
        calling(nodes, whole, None, 7),
        calling(nodes, removed, 0, 7),
    ):
        expect_output("2 restored, 3 already there", *STATE, "restore", "dump")

    # An active grain keeps its row even if that is damaged, because it has the only good state.
    change_row(one, "bytes = substr(bytes, 2)")
    expect_refusal("only while it is not active", *STATE, "rm", COUNTER, one)
    expect_equal(fetch(f"{nodes[1].url}/{one}/1"), "9")
    expect_refusal("has no such grain", *STATE, "restore", "dump", COUNTER, "unknown")
    expect_output(" 0 damaged", *STATE, "verify")
    expect(any(node.logged("takes the row of Counter") for node in nodes), "no repair is logged")

    set_while_busy(nodes, "b" * 21)
    run("janusc", "cluster", "where", "Counter", one)

    # The nodes see one request at a time, so commands that run together must take turns.
    grains = ["c" * size for size in range(10, 14)]
    for name in grains:
        fetch(f"{nodes[0].url}/{name}/1")
    for target in nodes[:2]:
        migrate = ["janusc", "cluster", "migrate", COUNTER]
        for command in [Process([*migrate, name, target.name], "migrate.log") for name in grains]:
            command.expect_exit()
    for node in nodes:
        node.drain()


if sys.argv[1:] != ["postgresql"]:
    check("shop.db", lambda statement: on_grains("shop.db", statement))
if sys.argv[1:] != ["sqlite"]:
    server = Server().create().start()
    check(server.url(), lambda statement: server.sql(statement.replace("grains", "janus_grains")))
