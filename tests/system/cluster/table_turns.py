"""What the turns of a grain with tables commit, what they refuse, and what they keep of others."""

import json
import re
import sqlite3
from contextlib import closing
from itertools import count
from pathlib import Path

from nodes import ANY_PORT, Node, fetch, request
from processes import expect, expect_equal, run, wait_until

sequence = count(1)


def build(folder, text):
    source = Path(folder, "boards.jan")
    source.parent.mkdir()
    source.write_text(text)
    return run("janusc", "run", "--no-run", source)


class App(Node):
    def __init__(self, name, program):
        super().__init__(name, program, "--store=boards.db", "--cluster=boards",
                         "--listen", ANY_PORT, "--admin", ANY_PORT)
        self.url = "http://127.0.0.1:" + self.await_log(r"serving on (\d+)") + "/api/Board/"

    def send(self, path, arguments, number):
        headers = {"content-type": "application/json", "janus-client": "page",
                   "janus-sequence": str(number)}
        status, body = request(self.url + path, json.dumps(arguments), headers)
        reply = json.loads(body or "null")
        return reply if status.startswith("2") else reply["error"]

    def call(self, path, **arguments):
        """Calls as the generated client does. Returns the reply, or the code of the error."""
        number = next(sequence)
        replies = (self.send(path, arguments, number) for _ in range(20))
        return next(reply for reply in replies if reply != "Unavailable")

    def page(self, after):
        return self.call("a/Page", after=after)

    def pages_from_store(self):
        metrics = fetch(self.admin_url() + "/metrics")
        return int(re.search(r'janus_table_reads_total{source="store"} (\d+)', metrics)[1])


def first_row(statement):
    with closing(sqlite3.connect("boards.db", timeout=60)) as database:
        return database.execute(statement).fetchone()


def commits():
    find_table = "SELECT name FROM janus_types"
    wait_until(lambda: first_row(find_table), "the rows have moved into the table of their type")
    return first_row(f"SELECT sum(etag) FROM {first_row(find_table)[0]}")


def texts(page):
    return [line["text"] for _, line in page]


def check_reads(program):
    app = App("writer", program)
    for number, text in enumerate("abcd", 1):
        app.call("a/Put", id=number, text=text)
    app.drain()
    app = App("reader", program)
    before = commits()
    expect_equal(texts(app.page(1)), ["b", "c"])
    for _ in range(20):
        expect_equal(texts(app.call("a/History", before=4)), ["c", "b"])
    expect_equal(int(app.call("a/Peers")), 1)
    expect_equal(commits(), before)
    app.call("a/Put", id=3, text="edited")
    expect_equal(texts(app.page(1)), ["b", "edited"])
    expect_equal(app.pages_from_store(), 1)
    return app


def check_limits(app):
    def sizes(entries, key_bytes, pages):
        return {"count": entries, "key_bytes": key_bytes, "value_pages": pages}

    expect_equal(app.call("b/Fill", **sizes(5, 1024, 1024)), None)
    expect_equal(app.call("b/Fill", **sizes(1, 1025, 0)), "StorageFailed")
    app.await_log("a key of the table `blobs` has 1025 bytes, but the limit is 1024")
    expect_equal(app.call("b/Fill", **sizes(1, 1, 1025)), "StorageFailed")
    app.await_log("but the limit is 4 MiB")
    # These turns may outlast their calls on a busy machine.
    for too_much in sizes(17, 1, 1024), sizes(100_001, 1, 0):
        error = app.send("b/Fill", too_much, next(sequence))
        expect(error in ("StorageFailed", "Unavailable"), f"the turn has ended with {error}")
    app.await_log("one turn can change at most 100000 entries or 64 MiB")
    expect_equal(int(app.call("b/Fills")), 1)
    expect_equal(int(app.call("b/Count", limit=4)), 4)
    for limit, reason in (5, "would return more than 16 MiB"), (10_001, "must be from 0 to 10000"):
        expect_equal(app.call("b/Count", limit=limit), "Internal")
        app.await_log(reason)


def check_unknown_fields(app, old_program, new_program):
    app.call("a/Pin", id=1)
    app.drain()
    old = App("old", old_program)
    expect_equal(texts(old.call("a/History", before=3)), ["b", "pinned"])
    expect_equal(texts(old.page(0)), ["pinned", "b"])
    expect_equal(old.call("a/Edit", id=2, text="unset fields are no obstacle"), None)
    expect_equal(old.call("a/Edit", id=1, text="lost"), "StorageFailed")
    expect_equal(old.call("a/Keep", id=1), "StorageFailed")
    old.await_log("`lines` holds a value with fields that only another version")
    expect_equal(old.call("a/Put", id=5, text="e"), None)
    expect_equal(old.call("a/Edit", id=3, text="still none"), None)
    old.drain()
    new = App("new", new_program)
    expect_equal(new.page(0)[0][1], {"text": "pinned", "is_pinned": True})
    expect_equal(new.page(4)[0][1], {"text": "e", "is_pinned": False})
    new.drain()


new_text = Path(__file__).with_suffix(".jan").read_text()
old_text = new_text.replace("    is_pinned: bool = false,\n", "").replace(", is_pinned: true", "")
new_program, old_program = build("new", new_text), build("old", old_text)
running = check_reads(new_program)
check_limits(running)
check_unknown_fields(running, old_program, new_program)
