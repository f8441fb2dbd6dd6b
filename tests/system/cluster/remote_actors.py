"""Actors start on other nodes, and supervised children survive a killed and a drained node."""

import signal
from pathlib import Path

from nodes import configure, join
from processes import expect

configure(cluster="shop", store="shop.db")
program = ["janusc", "run", Path(__file__).with_name("remote_actors.jan"), "--"]

b = join("b", *program, "--serve", "--offers=scanner")
a = join("a", *program)
a.await_log("^spawned1@b")
a.await_log("herald 7@b")
a.await_log("cannot spawn Worker: there is no node 'z'")
a.await_log("nowhere is alive: false")
a.await_log("spawned scanner@b")
a.await_log("child2@b scanner@b")

# The worker restarts elsewhere, and the scanner waits for a capable node.
c = join("c", *program, "--serve")
b.crash()
a.await_log("child2@c scanner@none")
a.await_log(r"Scanner <\d+> waits for a node")
d = join("d", *program, "--serve", "--offers=scanner")
a.await_log("child2@c scanner@d")
a.await_log("member0@d")

# The supervisor has used up its restarts, so it would give up if a drain counted as a failure.
c.drain()
expect(c.logged("child stops: .*migrated"), "the drain has not stopped the child")
a.await_log("child2@d scanner@d")

a.signal(signal.SIGTERM)
d.await_log("child stops: .*shutdown")
d.await_log("member stops: .*shutdown")
expect(not a.logged("restart intensity"), "the supervisor has given up")
d.drain()
