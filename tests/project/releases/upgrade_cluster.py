"""usage: upgrade_cluster.py COMMIT WORK [--migrates]

Builds an earlier commit below the folder WORK, fills a cluster on PostgreSQL with it, and upgrades
that cluster as the changelog says. `--migrates` says that the commit has an older store format.
To use an existing build of the commit, name its folder in the variable JANUS_BUILD_OF_<COMMIT>.
"""

import os
import re
import subprocess
import sys
from pathlib import Path

import processes
from bank import Store, expect_report, start
from history import export
from nodes import Node, join
from processes import expect, expect_equal, expect_output, run, wait_until
from saved_stores import MEMBER

SOURCE = "tests/system/versions/bank.jan"
HAS_REMINDER = "type = 'bank.Account' AND bytes IS NOT NULL AND next_reminder > 0"
commit, work = sys.argv[1:3]
migrates = "--migrates" in sys.argv


def build_commit():
    """Returns the build folder, which has only janusc, its tool for stores, and the runtime."""
    source = Path(work, commit)
    if not (source / "build").exists():
        export(commit, folder=source)
    for options in (["--preset=dev", "-DBUILD_TESTING=OFF", "-DJANUS_BUILD_TESTS=OFF",
                     "-DJANUS_BUILD_EXAMPLES=OFF"],
                    ["--build", "build/dev", f"-j{len(os.sched_getaffinity(0))}",
                     "--target", "janus_precompiled", "janus-state"]):
        # This takes longer than `run` allows.
        subprocess.run(["cmake", *options], cwd=source, check=True,
                       process_group=processes.process_group)
    return source / "build/dev"


def expect_refusal_beside(old_process):
    """Requires that the new program does not migrate the store while an old process uses it."""
    if migrates:
        for options in MEMBER, []:
            expect_output("an older Janus is using", new, *options, "report", code=2)
        expect_equal(store.count("version = 7", "janus_format"), 1)
        expect(old_process.is_running(), "the old process has ended")


def pending_payments(janusc):
    return len(re.findall(r"LedgerMsg.Credit", run(janusc, "state", "outbox", "ls")))


def finish_work():
    """Requires that three new nodes finish all that the old nodes have left."""
    nodes = [join(name, new, *MEMBER, "wait") for name in "abc"]
    wait_until(lambda: store.count(HAS_REMINDER) == 0, "all accounts are reminded")
    wait_until(lambda: pending_payments("janusc") == 0, "all posts are delivered")
    expect_output("too_small, 110, 220, session", new, *MEMBER, "finish")
    # The old nodes have paid with these keys, so repeating the keys must not pay again.
    expect_report(new, *MEMBER, "first", "second", "third",
                  paid=30, reminded=10, notes=24, visits=1)
    expect_report(new, *MEMBER, "fourth", paid=40, reminded=10, notes=24, visits=1)
    expect_output("0 0 1 1 *", "janusc", "state", "get", "bank.Alarm", "calendar")
    expect_output("returned with refused", "janusc", "state", "dead", "ls")
    for node in nodes:
        node.drain()
    expect_output("0 damaged", "janusc", "state", "verify")


os.environ["TMPDIR"] = os.getcwd()  # Old programs leave files there.
bank = export(commit, SOURCE) / SOURCE
store = Store("postgresql")
old_janusc = Path(os.environ.get(f"JANUS_BUILD_OF_{commit}") or build_commit(), "bin/janusc")
old = run(old_janusc, "run", "--no-run", bank, env={"JANUS_CACHE_DIR": Path(work, "old-cache")})
bank.write_text(re.sub(r"(\.all\(|\.by_payments\(from: \d)\)", r"\1, limit: null)",
                       bank.read_text()).replace("(, ", "(").replace(".len()", ".len"))
new = run("janusc", "run", "--no-run", bank)

single = start(old, "first")
expect_refusal_beside(single)
single.drain()

# With `closed`, the nodes can neither deliver the payments nor finish the reminders.
old_nodes = [join(name, old, *MEMBER, "closed", "wait") for name in "ab"]
old_nodes.append(Node("c", old, *MEMBER, "closed", "parts", "remind", "second", "third", "remains",
                      "wait"))
old_nodes[-1].await_log("^waiting")
for text, *command in [("refused", "dead", "ls"), ("approval", "get", "bank.Loan", "2"),
                       ("settlement", "get", "bank.Purchase")]:
    wait_until(lambda: text in run(old_janusc, "state", *command), f"the store has {text}")

# The changelog says to stop all nodes, to make a backup, and to start the new release.
for node in old_nodes:
    expect_refusal_beside(node)
    node.drain()
expect(pending_payments(old_janusc) >= 20, "the old nodes have left too few posts")
expect_equal(store.count(HAS_REMINDER), 10)
Path("backup.dump").write_text(run(old_janusc, "state", "dump") + "\n")
finish_work()

# The backup must be as good as the store.
store = Store("postgresql", "restored")
run("janusc", "state", "restore", "backup.dump")
finish_work()
