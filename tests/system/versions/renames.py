"""Renames grain types with `@name` in a rolling upgrade under load, and then rolls back.

No call may fail, and each acknowledged payment must be stored and credited exactly once.
The arguments name the engines.
"""

import itertools
import sys
from pathlib import Path

from bank import FOLDER, Store, build, expect_report, write_version
from nodes import ANY_PORT, join
from processes import expect, expect_equal, expect_output, run, wait_until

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


NEW_NAMES = {"Account": "Wallet", "Ledger": "Journal", "Streak": "Series", "Draft": "Sketch"}
RENAMES = [(rf"\b{former}\b", name) for former, name in NEW_NAMES.items()]
MARKS = [(f"grain {name}", rf'@name("bank.{former}") \g<0>') for former, name in NEW_NAMES.items()]
compare = ["janusc", "schema", "diff", FOLDER / "bank.jan"]
expect_output('write @name("bank.Account")', *compare, write_version("bare", *RENAMES), code=1)
renamed = write_version("renamed", *RENAMES, *MARKS)
expect_equal(run(*compare, renamed), "")

old, new = build(), build(renamed)
for engine in sys.argv[1:]:
    store = Store(engine)
    run(old, "remains")
    members = [join(next(names), old, *MEMBER, "load") for _ in range(2)]
    await_progress(members)
    paid = reminded = 0
    for version in [new] * 2 + [old] * 2:
        paid += stop(members.pop(0))
        members.append(join(next(names), version, *MEMBER, "load"))
        await_progress(members)
    paid += sum(stop(node) for node in members)

    # Each version also finishes the posts and reminders of the other, and recognises its keys.
    for key, writer, reader in ("up", old, new), ("down", new, old):
        run(writer, *MEMBER, "closed", "remind", key)
        expect_output("LedgerMsg.Credit", "janusc", "state", "outbox", "ls")
        store.finish_work(reader, *MEMBER)
        paid += 10
        reminded += 10
        expect_report(reader, *MEMBER, key, paid=paid, reminded=reminded, notes=24, visits=1)
    expect_output(" 0 damaged", "janusc", "state", "verify")
    print(f"{engine}: each of {paid} payments was credited once")
