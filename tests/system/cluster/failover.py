"""Fails PostgreSQL over to a synchronous standby, and then to one that lacks writes."""

from pathlib import Path

from nodes import ANY_PORT, configure, join
from postgresql import Server
from processes import expect, expect_equal

a = Server("a").create().start()
b = Server("b").create_standby_of(a).start()
c = Server("c")
a.await_standby(is_synchronous=True)

configure(cluster="shop", store=f"{a.url()},{b.host},{c.host}", listen=ANY_PORT)
program = ["janusc", "run", Path(__file__).with_name("failover.jan"), "--"]
host = join("host", *program, "--serve")
caller = join("caller", *program, reads_input=True)


def write_round(number, total):
    caller.send("")
    expect_equal(int(caller.await_log(f"round {number}: (.*)")), total)


# The first standby is up to date.
write_round(1, total=20)
a.kill()
b.promote()
write_round(2, total=60)
for node in host, caller:
    expect(not node.logged("lost its last writes"), "a loss is reported falsely")

# The second standby lacks the writes of the third round.
c.create_standby_of(b)
# A node that has not renewed its lease since the first failover would report another reason.
b.await_heartbeats(3)
write_round(3, total=120)
b.kill()
c.start().promote()
for node in host, caller:
    node.await_log("may have lost its last writes; this node drops its grains")
write_round(4, total=140)
