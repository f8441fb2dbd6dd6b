"""Adds a workflow to a cluster of an earlier Janus, and rolls that back. Its call must wait for a
node that understands it, and must take effect once."""

import re
from pathlib import Path

from bank import FOLDER, Store, build, earlier_janusc
from nodes import ANY_PORT, fetch, join
from processes import expect_equal, expect_output, run

MEMBER = ["--cluster=shop", "--listen", ANY_PORT]


def get(node, path):
    port = node.await_log(r"^port (\d+)")
    return fetch(f"http://127.0.0.1:{port}/{path}")


Path("shop.jan").write_text(re.sub(r".*// new\n", "", (FOLDER / "shop.jan").read_text()))
old_janusc = earlier_janusc()
run(old_janusc, "build", "shop.jan", "-o", "shop")
program = build(FOLDER / "shop.jan")
for engine in "sqlite", "postgresql":
    Store(engine)
    old = join("old", "./shop", *MEMBER)
    expect_equal(get(old, "reserve"), "1")
    new = join("new", program, *MEMBER)
    get(new, "move/old")
    get(new, "start/a")
    new.await_log("does not accept")
    new.drain()
    expect_equal(get(old, "reserve"), "2")

    new = join("again", program, *MEMBER)
    get(new, "move/again")
    expect_equal(get(new, "result/a"), "3")
    new.drain()
    expect_equal(get(old, "reserve"), "4")  # The row now has a stored reply.
    old.drain()
    expect_output(" 0 damaged", old_janusc, "state", "verify")
