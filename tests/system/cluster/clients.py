"""Checks clients and `janusc call` against real nodes with TLS.

The simulated network tests the protocol itself, in tests/runtime/libs/clients/client_test.cpp.
"""

import shutil
from pathlib import Path

from nodes import ANY_PORT, Node, configure, fetch, join, request
from processes import attempt, run, wait_until
from processes import expect, expect_equal, expect_output, expect_refusal

BANK = ["janusc", "run", "bank.jan", "--"]
MEMBER = [*BANK, "--cluster", "shop", "--store", "shop.db", "--tls", "tls", "--serve"]
CALL = ["janusc", "call"]
ANN = [*CALL, "Account", "ann"]


def fails(code, text, *command):
    expect_output(text, *command, code=code)


shutil.copy(Path(__file__).with_name("clients.jan"), "bank.jan")
run("janusc", "cert", "shop", "tls")
run("janusc", "cert", "shop", "tls", "--client")
Path("viewer").mkdir()
for name in "ca.pem", "client.pem", "client.key":
    shutil.copy(f"tls/{name}", "viewer")
a = Node("a", *MEMBER, "--admin", ANY_PORT)
address = a.await_up()
b = join("b", *MEMBER)

# The options come from flags, the environment and janus.toml, which may be that of a node.
config = Path("janus.toml")
deposit_nothing = [*ANN, "Deposit", '{"amount": 0, "note": "x"}']
expect_equal(run(*ANN, "Deposit", '{"amount": 5}', "--connect", address, "--tls", "viewer"), "5")
config.write_text('tls = "viewer"\nsetting_of_a_program = 1\n')
expect_equal(run(*deposit_nothing, "--connect", address), "5")
port = address.split(":")[1]
config.write_text(f"tls = 'viewer'\nserve = true\nlisten = '0.0.0.0:{port}'\n")
expect_equal(run(*deposit_nothing), "5")
expect_equal(run(*deposit_nothing, env={"JANUS_CONNECT": address}), "5")
expect_output("client of", *BANK, "--connect", address, input="nodes\n")
config.write_text('tls = "viewer"\n')

configure(connect=f"127.0.0.1:1,{address}")
expect_equal(run(*CALL, "bank.Account", "ann", "Promote", '"Gold"'), "null")
expect_equal(run(*ANN, "Withdraw", '{"amount": 2}'), "3")
statement = '{"balance":3,"tier":"Gold","notes":{"cash":5,"x":0},"last":"<secret>"}'
expect_equal(run(*ANN, "Show"), statement)
expect_output('"last":null', *ANN, "Show", "--reveal")
with_defaults = '"parts":[{"name":"b","tier":"Gold","limit":null,"parts":[]}]'
expect_output(with_defaults, *ANN, "Echo", '{"name": "a", "parts": [{"name": "b"}]}')
expect_equal(run(*CALL, "Cell", -1, 2, "Hello", '"there"'), "null")
expect_equal(len(attempt(*ANN, "Pad", 3_000_000).stdout), 3_000_000 + len('""\n'))
fails(1, '{"TooLow":{"balance":3}}', *ANN, "Withdraw", '{"amount": 9}')
fails(1, "replied with an error: Closed { day: 7 }", *ANN, "Close")
fails(1, "the handler crashed", *CALL, "Account", "bob", "Crash")
fails(2, "not valid JSON", *ANN, "Deposit", "{amount: 5}")
fails(2, "'amount' of Deposit: 1.5 is not a valid i64", *ANN, "Deposit", '{"amount": 1.5}')
fails(2, "the field 'amount' is missing", *ANN, "Deposit")
fails(2, "struct { name, tier, limit, parts }: 'name' is missing", *ANN, "Echo", "{}")
fails(2, "is not a valid struct {", *ANN, "Echo", '{"name": "a", "teir": "Basic"}')
fails(2, "the key of bank.Cell is (i64, i64)", *CALL, "Cell", 1, "Hello")
fails(3, "no grain type 'Acount'; it has bank.Account, bank.Cell", *CALL, "Acount", "ann", "Show")
fails(3, "no message 'Pay'; it has Deposit { amount: i64, note: String }, ", *ANN, "Pay")
fails(3, "Promote(enum { Basic, Gold }), Echo(struct { name, ", *ANN, "Pay")
fails(3, "no field 'sum'", *ANN, "Deposit", '{"sum": 5}')
fails(4, "nothing listens", *ANN, "Show", "--connect", "127.0.0.1:1")

# A wrong certificate is refused with the reason, and that of a client cannot act as a node.
run("janusc", "cert", "shop", "foreign", "--client")
run("janusc", "cert", "other", shutil.copytree("tls", "other"), "--client")
shutil.copytree("foreign", "unsigned")
with open("unsigned/ca.pem", "a") as authorities:
    authorities.write(Path("tls/ca.pem").read_text())
fails(4, "the node's certificate is refused", *ANN, "Show", "--tls", "foreign")
fails(4, "does not name spiffe://DOMAIN/janus/other", *ANN, "Show", "--tls", "other")
fails(4, "certificates for one cluster from one authority", *ANN, "Show", "--tls", "unsigned")
fails(4, "only one side uses --tls", *ANN, "Show", "--config", "/dev/null")
expect_refusal("the node's certificate is refused", *BANK, "--connect", address, "--tls", "foreign")
expect_refusal("contradicts --serve", *BANK, "--serve")
configure(connect=None)
expect_refusal("cannot act as a node", *BANK, "--cluster", "shop", "--store", "shop.db")
member_handshake = "\x03\0\0\0\x01\x0a\0"
certificate = ["-cert", "viewer/client.pem", "-key", "viewer/client.key"]
attempt("openssl", "s_client", "-quiet", "-connect", address, *certificate, input=member_handshake)
a.await_log("has the certificate of a client")

client = Node("client", *BANK, "--connect", address, "--admin", ANY_PORT, reads_input=True)
client.send("nodes", "deposit one", "deposit one", "greet", "list", "query", "busy done")
client.await_log("depositing")
expect(client.logged(r'client of \["a", "b"\]'), "the client does not know the nodes")
expect(len(client.logged("one gives 4")) == 2, "a keyed ask has run twice")
expect_equal(client.logged("(list|query) failed: NotOnClient"), ["list", "query"])
client.await_log("hello from ann")
wait_until(lambda: "janus_clients 1" in fetch(a.admin_url() + "/metrics"), "the client is counted")

# The client's own dashboard must not send what only nodes may send, which would end its link.
dashboard, token = client.await_log("dashboard: open (.*)#token=(.*)")
authorization = {"Authorization": f"Bearer {token}"}
_, reason = request(dashboard + "api/drop", "type=Account&key=ann&number=1", authorization)
expect("use the dashboard of a node" in reason, f"the dashboard has responded with {reason}")

# The client outlives all nodes that it has started with.
c = join("c", *MEMBER)
a.drain()
d = join("d", *MEMBER)
b.drain()
Path("done").touch()
client.await_log("no deposit has failed")
c.crash()
client.send("deposit two")
client.await_log("two gives 5")
client.crash()
d.drain()

# A node without a cluster accepts clients too.
options = ["--serve", "--listen", ANY_PORT, "--tls", "tls"]
single = Node("single", *BANK, *options, env={"JANUS_NODE": None})
configure(connect=single.await_log("clients can connect to (.*)"))
expect_equal(run(*CALL, "Account", "eve", "Deposit", '{"amount": 7, "note": "gift"}'), "7")
run(*BANK, input="deposit one\n")
expect_output('"balance":1', *ANN, "Show")
single.drain()
