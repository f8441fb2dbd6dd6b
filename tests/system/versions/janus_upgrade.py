"""Replaces the nodes of an earlier Janus one by one under load, and then brings them back.

No call may fail, and each acknowledged payment must be stored and credited exactly once.
"""

import itertools
from pathlib import Path

from bank import Store, build, build_with, earlier_janusc, expect_report
from nodes import ANY_PORT, join
from processes import expect, expect_output, run, wait_until

MEMBER = ["--cluster=bank", "--listen", ANY_PORT]
names = (f"n{number}" for number in itertools.count(1))


def acknowledged(node):
    return int((node.logged(r"^acknowledged (\d+)") or [0])[-1])


def await_progress(nodes):
    for node, goal in [(node, acknowledged(node) + 20) for node in nodes]:
        wait_until(lambda: acknowledged(node) >= goal or not node.is_running(), "calls succeed")
        expect(node.is_running(), f"a call of {node.name} has failed")


def stop(node):
    """The node drains while the others continue. Returns the number of its payments."""
    Path(node.name).touch()
    node.expect_exit()
    return acknowledged(node)


old_janusc = earlier_janusc()
old, new = build_with(old_janusc), build()
for engine in "sqlite", "postgresql":
    store = Store(engine)
    run(old, "remains")
    members = [join(next(names), old, *MEMBER, "load") for _ in range(3)]
    await_progress(members)
    paid = reminded = 0
    for version in [new] * 3 + [old] * 3:
        paid += stop(members.pop(0))
        members.append(join(next(names), version, *MEMBER, "load"))
        await_progress(members)
        for tool in old_janusc, "janusc":
            expect_output("bank     3", tool, "cluster", "status")
    paid += sum(stop(node) for node in members)

    # Each version also finishes the posts and reminders of the other, and recognises its keys.
    for key, writer, reader in ("up", old, new), ("down", new, old):
        run(writer, *MEMBER, "closed", "remind", key)
        store.finish_work(reader, *MEMBER)
        paid += 10
        reminded += 10
        expect_report(reader, *MEMBER, key, paid=paid, reminded=reminded, notes=24, visits=1)
    for tool in old_janusc, "janusc":
        expect_output(" 0 damaged", tool, "state", "verify")
    print(f"{engine}: each of {paid} payments was credited once")
