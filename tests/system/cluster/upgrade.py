"""Upgrades three nodes to the next version and rolls them back, under load. No call may fail."""

import re
from pathlib import Path

from nodes import configure, join
from processes import expect_output, expect_refusal, run


def save_version(folder, text):
    """Returns the command that runs this version of the program."""
    Path(folder).mkdir()
    Path(folder, "counters.jan").write_text(text)
    return ["janusc", "run", f"{folder}/counters.jan", "--"]


def join_host(name, version):
    return join(name, *version, "--serve", "--offers=abacus")


configure(cluster="shop", store="shop.db")
source = Path(__file__).with_name("counters.jan").read_text()
old = save_version("old", source)
new = save_version("new", source.replace("//next ", ""))

expect_output("Counter needs a node with --offers abacus", "janusc", "check", "old/counters.jan")
expect_output("NoCapableNode", *old, code=None)
Path("named.toml").write_text('store = "named.db"\n')
expect_output("named.db", *old, "--config", "named.toml", "--print-config", env={"JANUS_STORE": ""})

hosts = {name: join_host(name, old) for name in "abc"}
run(*new, "--print-config")  # compiles the next version before the load competes for the CPU
caller = join("caller", *old, reads_input=True)
caller.await_log("counting")
for version in new, old:
    for name in hosts:
        hosts[name].drain()
        hosts[name] = join_host(name, version)
expect_refusal("does not offer", "janusc", "cluster", "migrate", "counters.Counter", 1, "caller")
caller.await_log("down c shutdown")
caller.send("")
caller.expect_exit()

# A reminder fires after its grain's node has died, even if the grain gets no message.
for host in hosts.values():
    host.crash()
d = join_host("d", old)
d.await_log("^ring$")

# A supervisor does not treat the death of that node as a crash of its child.
e = join_host("e", old)
caller = join("caller", *old, "idle")
caller.await_log("supervising")
d.crash()
e.await_log("^ring$")
caller.drain()

# A reminder also survives the renaming of its grain.
e.crash()
renamed = re.sub(r"\bCounter\b", "Meter", source)
renamed = renamed.replace("\ngrain", '\n@name("counters.Counter")\ngrain')
join_host("f", save_version("renamed", renamed)).await_log("^ring$")
