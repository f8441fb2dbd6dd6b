"""Uses examples/agent as its README does, and kills it in each of its steps."""

import http.client
import json
import re
from pathlib import Path

from nodes import Node, fetch
from processes import expect, expect_equal, wait_until


def start(port):
    node = Node("agent", "agent", "--store", "agent.db", port, env={"JANUS_NODE": None})
    return node, node.await_log(r"on port (\d+)")


def restart():
    global agent
    agent.crash()
    agent, _ = start(port)


def await_line(number):
    wait_until(lambda: len(json.loads(fetch(chat))) >= number, f"the chat has {number} lines")
    return json.loads(fetch(chat))[number - 1]


agent, port = start(0)
chat = f"http://127.0.0.1:{port}/ann"
listener = http.client.HTTPConnection("127.0.0.1", int(port), timeout=120)
listener.request("GET", "/ann/words")
words = listener.getresponse()
fetch(chat, "refund order 17")
expect(any(line.startswith(b"data: ") for line in words), "no word was streamed")
restart()  # while the model answers
expect_equal(await_line(2), "agent: CALL refund order 17")
restart()  # while the person thinks
fetch(chat + "/decision", "yes")
agent.await_log("the tool runs")
restart()  # while the tool runs
expect(await_line(3) in ("tool: outcome unknown", "tool: done"), "the tool has no result")

for order, decision, result in (18, "no", "not approved"), (19, "yes", "done"):
    lines = len(json.loads(fetch(chat)))
    fetch(chat, f"refund order {order}")
    await_line(lines + 2)
    fetch(chat + "/decision", decision)
    expect_equal(await_line(lines + 3), f"tool: {result}")
expect_equal(re.findall(r"the tool runs: \D+(\d+)", Path("agent.log").read_text()), ["17", "19"])
