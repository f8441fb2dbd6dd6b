"""Calls the service at a steady rate, whether or not it responds, and records every call."""

import asyncio
import itertools
import random
import threading
import time

from history import Call

SERVICE_PORT = 8080
# An ask times out after 5 s, so a node that takes longer than this is not going to respond.
RESPONSE_TIMEOUT = 8
READ_SHARE = 0.4


async def request(address, path, port=SERVICE_PORT):
    """Sends one HTTP request, and returns the body in the format that service.jan describes."""
    try:
        reader, writer = await asyncio.wait_for(asyncio.open_connection(address, port), 1)
    except (OSError, asyncio.TimeoutError):
        return "refused Unreachable"
    try:
        writer.write(f"GET {path} HTTP/1.1\r\nHost: lab\r\nConnection: close\r\n\r\n".encode())
        response = await asyncio.wait_for(reader.read(), RESPONSE_TIMEOUT)
        return response.partition(b"\r\n\r\n")[2].decode().strip() or "unknown NoResponse"
    except (OSError, asyncio.TimeoutError):
        return "unknown NoResponse"
    finally:
        writer.close()


class Workload:
    """Runs on a thread of its own from its construction until `stop`.

    The name of a grain begins with the kind of write that it gets: `append`, `send`, `ask`,
    `enlist` or `session`.
    """

    def __init__(self, network, nodes, grains, calls_per_second):
        self.nodes = list(nodes)  # the nodes that get requests, as behind a load balancer
        self.read_only_nodes = ""  # a write blocks its grain, and so may hide a stale read
        self.calls = []  # in the order in which they began
        self._network = network
        self._is_stopping = False
        self._extra_calls = 0
        self._thread = threading.Thread(
            target=asyncio.run, args=[self._run(grains, calls_per_second)], daemon=True
        )
        self._thread.start()

    def burst(self, count):
        """Begins this many calls without a pause, together with the next one."""
        self._extra_calls += count

    def stop(self):
        """Returns when every call has ended."""
        self._is_stopping = True
        self._thread.join()

    async def _run(self, grains, calls_per_second):
        start = time.monotonic()
        tasks = []
        for number, grain in enumerate(itertools.cycle(grains), 1):
            if self._is_stopping:
                break
            tasks.append(asyncio.create_task(self._call(number, grain)))
            due = start + (number - self._extra_calls) / calls_per_second
            await asyncio.sleep(due - time.monotonic())
        await asyncio.gather(*tasks)

    async def _call(self, number, grain):
        node = random.choice(self.nodes)
        is_append = random.random() >= READ_SHARE and node not in self.read_only_nodes
        kind = grain.partition("-")[0] if is_append else "read"
        call = Call(number, is_append, time.monotonic(), grain=grain, node=node)
        self.calls.append(call)
        response = await request(self._network.address(node), f"/{kind}/{grain}/{number}")
        match response.split():
            case ["ok", length, *rest]:
                call.status, call.length, call.was_copied = "ok", int(length), rest == ["copied"]
                call.last_item = 0 if is_append else int(rest[0])
            case ["refused" | "unknown" as status, error]:
                call.status, call.error = status, error
            case _:
                call.error = repr(response)
        call.end = time.monotonic()
