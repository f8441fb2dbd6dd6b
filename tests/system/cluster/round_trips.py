"""On three nodes, a cold read takes one round trip to PostgreSQL, and a cold write takes two.

This grain claims its row first. request_counts.py covers a grain that claims it late.
Each node reaches the server through a proxy, which finds the requests that name a grain. A request
counts as one trip more than the last of them that has been answered.
"""

import contextlib
import re
import socket
import threading
from collections import defaultdict
from pathlib import Path

from nodes import ANY_PORT, configure, join
from postgresql import Server
from processes import expect, expect_equal

SOCKET = ".s.PGSQL.5432"
GRAINS = 6
CLAIM = re.compile(rb"INSERT INTO janus_grains")


class Call:
    def __init__(self):
        self.trips, self.nodes = 0, set()
        self.has_claim = threading.Event()


calls = defaultdict(Call)  # by the grain's name


def in_thread(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def transactions_from(client):
    """Yields the messages up to each Sync, and their statements with the values."""
    stream, prepared = client.makefile("rb"), {}
    header, data, binds = stream.read(4), b"", b""  # the first message has no type
    while header:
        body = stream.read(int.from_bytes(header[-4:], "big") - 4)
        data += header + body
        if header[:1] == b"P":
            name, sql = body.split(b"\0")[:2]
            prepared[name] = sql
        elif header[:1] == b"B":
            binds += prepared[body.split(b"\0")[1]] + body
        if len(header) == 4 or header[:1] in b"SQX":
            yield data, binds
            data = binds = b""
        header = stream.read(5)


def forward_requests(node, client, upstream, in_flight):
    with contextlib.suppress(OSError):
        for data, binds in transactions_from(client):
            if named := re.search(rb"grain-\d+", binds):
                call = calls[named[0].decode()]
                is_first_of_caller = node == "a" and node not in call.nodes
                call.nodes.add(node)
                in_flight.append((call, 1 if is_first_of_caller else call.trips + 1))
                # The caller's read is held back, which shows that the claim does not wait for it.
                call.has_claim.set() if CLAIM.search(binds) else call.has_claim.wait(3)
            upstream.sendall(data)
        upstream.shutdown(socket.SHUT_WR)


def forward_responses(upstream, client, in_flight):
    with contextlib.suppress(OSError):
        while data := upstream.recv(1 << 16):
            if in_flight:
                call, trips = in_flight.pop()
                call.trips = max(call.trips, trips)
            client.sendall(data)
        client.shutdown(socket.SHUT_WR)


def accept(node, listener):
    while True:
        client, upstream, in_flight = listener.accept()[0], socket.socket(socket.AF_UNIX), []
        upstream.connect(f"{server.host}/{SOCKET}")
        in_thread(forward_requests, node, client, upstream, in_flight)
        in_thread(forward_responses, upstream, client, in_flight)


def start(name):
    folder = Path(name).absolute()
    folder.mkdir()
    in_thread(accept, name, socket.create_server(f"{folder}/{SOCKET}", family=socket.AF_UNIX))
    store = server.url().replace(server.host, str(folder))
    program = ["janusc", "run", Path(__file__).with_suffix(".jan"), "--", "--store", store]
    return join(name, *program, reads_input=True)


def perform(node, operation, number, expected):
    name = f"grain-{number}"
    calls[name] = Call()
    node.send(f"{operation} {name}")
    node.await_log(f"^{operation} {name} is {expected}$")
    return calls[name]


server = Server().create().start()
configure(cluster="shop", listen=ANY_PORT)
former = start("former")
for number in range(2 * GRAINS):
    perform(former, "add", number, 1)
former.drain()

caller, *others = map(start, "abc")
used_nodes = set()
for number in range(GRAINS):
    read = perform(caller, "get", number, 1)
    write = perform(caller, "add", GRAINS + number, 2)
    creation = perform(caller, "add", 2 * GRAINS + number, 1)
    expect_equal([read.trips, write.trips, creation.trips], [1, 2, 2])
    used_nodes |= read.nodes | write.nodes | creation.nodes
expect(len(used_nodes) == 3, "the grains are not spread over the nodes")
