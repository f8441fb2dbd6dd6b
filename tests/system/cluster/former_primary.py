"""A node that reaches only the former primary must not answer a query from it."""

from pathlib import Path

from nodes import ANY_PORT, configure, join
from postgresql import Server
from processes import Process, expect, expect_equal, wait_until

FAILED = -1
program = ["janusc", "run", Path(__file__).with_name("former_primary.jan"), "--"]


def execute(node, command):
    number = len(node.logged("^result")) + 1
    node.send(command)
    return int(node.await_log(f"result {number}: (.*)"))


former = Server("former").create().start()
standby = Server("standby").create_standby_of(former).start()
former.await_standby(is_synchronous=True)
both_hosts = f"{former.url()},{standby.host}"
without_cluster = {
    command: Process([*program, "--store", both_hosts], f"{command}.log", reads_input=True)
    for command in ("query", "list")
}
configure(cluster="shop", listen=ANY_PORT, store_grace_period="1h")
writer = join("writer", *program, "--store", both_hosts, reads_input=True)
expect_equal(execute(writer, "add"), 1)
reader = join("reader", *program, "--store", former.url(), reads_input=True)
wait_until(lambda: execute(reader, "query") == 1, "the index is ready")
for command, process in without_cluster.items():
    expect_equal(execute(process, command), 1)

standby.promote()
wait_until(lambda: execute(writer, "add") != FAILED, "the new primary has confirmed a write")
expect_equal(execute(reader, "query"), FAILED)

# A process without a cluster fails too, unless it has already moved to the new primary.
for command, process in without_cluster.items():
    has_failed = execute(process, command) == FAILED
    expect(has_failed or execute(process, "query") > 1, f"`{command}` has read the former primary")
wait_until(lambda: execute(without_cluster["query"], "query") > 1, "the query sees the write")
