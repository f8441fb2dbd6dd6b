"""Checks that a node which does not belong to a cluster is refused with a reason.

The cluster must keep running.
"""

import shutil
import signal
import socket
from pathlib import Path

from nodes import ANY_PORT, Node, configure, join
from postgresql import Server
from processes import Process, attempt, await_output, expect, expect_output, expect_refusal, run

CLUSTER = ["janusc", "cluster"]
ALONE = {"JANUS_CLUSTER": None, "JANUS_TLS": None}
configure(cluster="shop", store="shop.db")

expect_refusal("needs --cluster", "shop", "--serve", env=ALONE)
expect_refusal("cannot share the store 'memory'", "shop", "--store", "memory")
expect_refusal("cannot share the store", "shop", "--store", ":memory:")
expect_refusal("or postgresql://USER", "shop", "--store", "host=db dbname=shop")
expect_refusal("or postgresql://USER", "shop", "--store", "mysql://db/shop")
expect_refusal("is not a valid address", "shop", "--listen", "7470")
expect_refusal("could act as a node", "shop", "--listen", "0.0.0.0:0")
expect_refusal("must be at least 5s", "shop", "--store-grace-period", "0s")
expect_refusal("contradicts --tls", "shop", "--tls", "x", "--insecure")
expect_refusal("such as 500ms or 30s (from JANUS_DRAIN)", "shop", env={"JANUS_DRAIN": "soon"})
Path("wrong.toml").write_text('clutser = "shop"\n')
expect_refusal("wrong.toml:1: 'clutser' is not an option", "shop", "--config", "wrong.toml")
expect_refusal("is not a valid address", "shop", "--advertise", "nowhere")
expect_refusal("cannot use 'none': it has no ca.pem or ca.crt", "shop", "--tls", "none")
expect_refusal("no cluster has used this store", *CLUSTER, "nodes")

# `foreign` has another authority, and `other` names another cluster.
run("janusc", "cert", "shop", "tls")
run("janusc", "cert", "shop", "foreign")
run("janusc", "cert", "other", shutil.copytree("tls", "other"))
expect_refusal("does not name spiffe://DOMAIN/janus/shop", "shop", "--tls", "other")
configure(tls="tls")
a = Node("a", "shop", "--serve")
address = a.await_up()
reason = expect_refusal(f"cannot listen on '{address}'", "shop", "--listen", address)
expect("for --listen" in reason, "the option is not named")
expect_refusal("it already has a node named 'a'", "shop", "--node", "a")
expect_refusal("is used by the cluster 'shop'", "shop", "--cluster", "other", "--tls", "other")
expect_refusal("still sends heartbeats", *CLUSTER, "evict", "a")
expect_refusal("there is no node 'b'", *CLUSTER, "drain", "b")
run(*CLUSTER, "pause-rebalancing")
expect_output('"rebalancing_paused":true', *CLUSTER, "status", "--json")
run(*CLUSTER, "resume-rebalancing")
expect_output('"rebalancing_paused":false', *CLUSTER, "status", "--json")

with socket.create_connection(address.split(":")) as connection:
    connection.sendall(b"hello there\n")
a.await_log("a connection is refused: TLS")
certificate = ["-cert", "other/node.pem", "-key", "other/node.key"]
attempt("openssl", "s_client", "-connect", address, *certificate)
a.await_log("the certificate does not name")
b = Node("b", "shop", "--serve", "--tls", "foreign")
b.await_log("a connection is refused: TLS")
expect(not b.logged("this node 'b' is up"), "a foreign certificate was accepted")
expect(b.logged("node 'a' is listed at"), "a node is reported as up before it has replied")
await_output("node 'b' could not join", *CLUSTER, "doctor")

# Once it has the right certificates, node b joins without being restarted.
shutil.copytree("tls", "foreign", copy_function=shutil.copy, dirs_exist_ok=True)
b.await_up()
await_output("no problems found", *CLUSTER, "doctor")

# A program without --cluster cannot take a grain from the cluster, nor the cluster one from it.
run("shop", input="add ann apples\n")
expect("ActiveElsewhere" in run("shop", input="show\n", env=ALONE), "a grain has two owners")
stray = Process(["shop"], "stray.log", env=ALONE, reads_input=True)
stray.send("add bob figs")
stray.await_log("bob has figs")
expect_output("without --cluster", *CLUSTER, "where", "main.Cart", "bob")
reason = f"process {stray.pid} uses the store without --cluster"
expect_output(reason, "shop", input="add bob nuts\n")
for process in a, b, stray:
    process.kill()
expect_output("belonged to the cluster 'shop'", "shop", "--cluster", "other", "--tls", "other")
expect_refusal("no node is running", *CLUSTER, "where", "main.Cart", "bob")

server = Server().create().start()
configure(store=server.url(), listen=ANY_PORT)
a = join("a", "shop", "--serve")
server.sql("CREATE USER guest; GRANT ALL ON janus_grains, janus_changes, janus_format TO guest")
expect_refusal("read and write those named janus_*", "shop", "--store", server.url(user="guest"))
server.sql("CREATE USER reader; GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader")
run("shop", input="add ann apples\n")
expect_output("janus_dump", "janusc", "state", "dump", "--store", server.url(user="reader"))
server.sql("UPDATE janus_members SET version = 0")
a.await_log("the store has lost its last writes")
expect_output("b>", "shop", "--node", "b")

# With PostgreSQL, killing the whole cluster leaves no proof in the store that its nodes are dead.
a.crash()
await_output("node 'a' sends no heartbeats", *CLUSTER, "doctor")
a = Node("a", "shop", "--serve")
a.await_log("still runs, for up to 12 s. .* evict a")

# A node handles signals even before it joins. Otherwise a signal just after joining would end it
# without a drain.
a.signal(signal.SIGTERM)
a.await_log("was stopped before it had joined")
a = Node("a", "shop", "--serve")
run(*CLUSTER, "evict", "a")
a.await_up()
expect_output("b>", "shop", "--node", "b")
