"""Starts nodes on copies of a live store. They must not disturb the original."""

import sqlite3
import time

from nodes import ANY_PORT, Node, configure, join
from postgresql import Server, find_programs
from processes import expect, expect_output, expect_refusal, run, wait_until

CLUSTER = ["janusc", "cluster"]


def start_live_cluster(store):
    configure(cluster="shop", store=store, listen=ANY_PORT)
    nodes = [join(name, "shop", "--serve") for name in "ab"]
    run("shop", input="add ann apples\n")
    return nodes


def expect_separate(drill, live):
    drill.await_up()
    drill.send("add ann copies")
    drill.await_log("ann has apples, copies")
    drill.drain()
    expect_output("[ann: apples]", "shop", input="show\n")
    for node in live:
        expect(not node.logged("drill|joins again|dead"), f"{node.name} has noticed the drill")


def start_drill(store):
    return Node("drill", "shop", "--store", store, reads_input=True)


# No node can outwait this period, so each drill shows that its node has not waited.
configure(store_grace_period="1h")

live = start_live_cluster("shop.db")
sqlite3.connect("shop.db").execute("VACUUM INTO 'copy.db'")
expect_separate(start_drill("copy.db"), live)
for node in live:
    node.drain()

server = Server().create().start()
server.sql("ALTER SYSTEM SET wal_keep_size = '1GB'")
server.sql("SELECT pg_reload_conf()")
live = start_live_cluster(server.url())
expect_refusal("still sends heartbeats to this store", *CLUSTER, "reset")


def copy_logically():
    server.sql("CREATE DATABASE copy")
    run(*server.psql("copy"), input=run(find_programs() / "pg_dump", server.url()))
    return server.url("copy")


def copy_physically():
    copy = Server("physical").create_standby_of(server)
    (copy.data / "standby.signal").unlink()
    return copy.start().url()


for make_copy in copy_logically, copy_physically:
    store = make_copy()
    drill = start_drill(store)
    drill.await_log("cannot join yet")
    run(*CLUSTER, "reset", "--store", store)
    expect_separate(drill, live)

# A recovery to a point in time needs no command.
recovered = Server("recovered").create_standby_of(server)
server.sql("SELECT pg_create_restore_point('before')")
overlooked = join("c", "shop", "--serve", "--store", f"{server.url()},{recovered.host}")
run("shop", input="add ann mistakes\n")
for process in *live, server:
    process.kill()
(recovered.data / "standby.signal").rename(recovered.data / "recovery.signal")
(recovered.data / "postgresql.auto.conf").write_text(
    f"restore_command = 'cp {server.data}/pg_wal/%f %p'\n"
    "recovery_target_name = 'before'\nrecovery_target_action = 'promote'\n"
)
recovered.start()
wait_until(lambda: recovered.sql("SELECT pg_is_in_recovery()") == "f", "the recovery has ended")
overlooked.await_log("was recovered to a point in time")
overlooked.expect_exit(1)
configure(store=recovered.url())
start = time.monotonic()
join("a", "shop", "--serve")
print(f"the first node has joined the recovered store in {time.monotonic() - start:.2f} s")
expect_output("[ann: apples]", "shop", input="show\n")
