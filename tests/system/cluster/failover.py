"""Fails PostgreSQL over twice. No acknowledged write may be lost."""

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
    expect(not node.logged("lost its last writes|written back"), "a loss is reported falsely")

# The second standby lacks the writes of the third round.
c.create_standby_of(b)
write_round(3, total=120)
b.kill()
c.start().promote()
write_round(4, total=200)
host.await_log("states written back")
