"""A node that is short of memory, disk space or time says so, and does what it still can."""

import resource
import signal
import sqlite3
from pathlib import Path

from nodes import ANY_PORT, Node, fetch, request
from postgresql import Server
from processes import Process, attempt, expect, expect_equal, run, wait_until

program = run("janusc", "run", "--no-run", Path(__file__).with_suffix(".jan"))


class Service(Node):
    """Is a member of a cluster only if the options name one."""

    def __init__(self, name, *options):
        Process.__init__(self, [program, "--admin", ANY_PORT, *options], name + ".log")
        self.port = self.await_log(r"serving on port (\d+)")

    def call(self, path, body=None):
        return fetch(f"http://127.0.0.1:{self.port}/{path}", body)

    def readiness(self):
        return request(self.admin_url() + "/readyz")

    def await_problem(self, reason, count=1):
        line = f'janus_health_problems{{reason="{reason}"}} {count}'
        wait_until(lambda: line in fetch(self.admin_url() + "/metrics"), f"the metrics show {line}")


def check_memory_limit():
    node = Service("small", "--store=small.db", "--memory-limit-mb=128")
    refusal = node.call("", "[" + "0," * 7_500_000 + "0]")
    expect("too many values" in refusal, refusal)
    expect_equal(node.call("", '{"name": "ann", "more": [' + "0," * 100_000 + "0]}"), "ann")
    megabytes = next(n for n in range(128) if node.call(f"append/{2**20}") != "ok")
    expect(10 < megabytes <= 16, f"the grain has grown to {megabytes} MiB")
    node.await_log(r"Entry\(0\).*--memory-limit-mb")
    expect_equal(node.call("set/0/alive"), "ok")
    peak_kib = int(Path(f"/proc/{node.pid}/status").read_text().split("VmHWM:")[1].split()[0])
    expect(peak_kib <= 128 * 1024, f"the process has used {peak_kib} KiB")
    node.kill()


def check_full_disk():
    """The limit on a file's size stands for the disk."""
    run(program, "--store=full.db", "fill", "20")
    node = Service("full", "--store=full.db")
    expect_equal(node.call("count"), "20")
    limits = resource.prlimit(node.pid, resource.RLIMIT_FSIZE)
    resource.prlimit(node.pid, resource.RLIMIT_FSIZE, (4096, limits[1]))
    expect(node.call("set/1/late") != "ok", "a write has succeeded")
    node.await_problem("store")
    expect_equal(node.readiness(),
                 ("200 OK", "ok\nstore: cannot write to the store, which is away or full"))
    expect_equal([node.call(f"text/{number}") for number in (2, 3, 3, 99)], ["hello"] * 3 + [""])
    resource.prlimit(node.pid, resource.RLIMIT_FSIZE, limits)
    node.await_problem("store", 0)
    expect_equal([node.call("set/2/new"), node.call("text/1")], ["ok", "late"])

    # Another process may take a row that this one has only read.
    other = Service("other", "--store=full.db")
    expect_equal(other.call("set/3/taken"), "ok")
    expect(node.call("text/3") != "hello", "a read is stale")
    node.kill()
    other.kill()


def check_idle_cluster_without_store():
    server = Server().create().start()
    node = Service("idle", "--store", server.url(), "--cluster=shop", "--listen", ANY_PORT)
    wait_until(lambda: node.readiness() == ("200 OK", "ok"), "the node is ready")
    server.kill()
    node.await_problem("store")
    expect_equal(node.readiness()[0], "200 OK")
    server.start()
    node.await_problem("store", 0)
    node.kill()
    return server


def check_restore(store):
    node = Service("restored", "--store", store)
    seen = set()
    wait_until(lambda: seen.add(found := node.readiness()) or found[0] == "200 OK", "it is ready",
               interval=0.01)
    expect_equal(node.call("count"), "20000")
    expect(any("of 20000 rows" in text for _, text in seen), f"no progress is shown: {seen}")
    node.drain()


def check_fills(server):
    run(program, "--store=first.db", "fill", "20000")
    Path("backup").write_text(run("janusc", "state", "dump", "--store=first.db") + "\n")
    server.sql("CREATE DATABASE restored")
    for store in "second.db", server.url(database="restored"):
        run("janusc", "state", "restore", "backup", "--store", store)
        check_restore(store)

    # An upgrade waits for readiness, so its fill must not delay that.
    with sqlite3.connect("second.db") as database:
        (table,), = database.execute("SELECT name FROM janus_types WHERE type LIKE '%Entry'")
        database.execute(f"UPDATE {table} SET indexed_fields = NULL, plain_fields = NULL")
    node = Service("upgraded", "--store=second.db")
    seen = set()
    wait_until(lambda: seen.add(found := node.readiness()) or "rows" in found[1], "it is filling",
               interval=0.01)
    expect_equal({status for status, text in seen if "rows" in text}, {"200 OK"})
    node.kill()


def check_stop_during(kind):
    options = f"--store={kind}.db", "--cluster=shop", "--listen", ANY_PORT
    node = Service(kind, *options, "--drain=1s", "--shutdown=200ms")
    expect_equal(node.call(f"work/{kind}"), "ok")
    node.await_log("working")
    node.signal(signal.SIGTERM)
    expect(node.wait() in (0, 1) and "store is away" not in node.log(), node.log())
    expect_equal(attempt("janusc", "state", "verify", options[0]).returncode, 0)


check_memory_limit()
check_full_disk()
check_fills(check_idle_cluster_without_store())
for work in "post", "send", "transaction", "reminder", "task", "step":
    check_stop_during(work)
