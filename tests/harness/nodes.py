"""Runs Janus programs as the nodes of a cluster on this machine, and calls them over HTTP.

Tests run in parallel, so a node listens on port 0, and the test reads the port from its log.
"""

import os
import signal
import urllib.error
import urllib.request
from pathlib import Path

from processes import Process, expect

ROOT = Path(__file__).resolve().parents[2]  # the repository
ANY_PORT = "127.0.0.1:0"


def configure(**options):
    """Sets options of Janus for all later commands. The value None removes an option."""
    for option, value in options.items():
        if value is None:
            del os.environ["JANUS_" + option.upper()]
        else:
            os.environ["JANUS_" + option.upper()] = value


class Node(Process):
    """A process with the option `--node NAME`, which logs to NAME.log."""

    def __init__(self, name, *command, env=None, **options):
        super().__init__(command, name + ".log", {"JANUS_NODE": name, **(env or {})}, **options)

    def await_up(self):
        """Waits until the node has joined its cluster, and returns its address."""
        return self.await_log(rf"this node '{self.name}' is up at ([^\s\"]+)")

    def admin_url(self):
        return "http://127.0.0.1:" + self.await_log(r"health and metrics are at http://\S+:(\d+)")

    def drain(self):
        """Sends SIGTERM, and requires that the node ends normally."""
        self.signal(signal.SIGTERM)
        self.expect_exit()

    def crash(self):
        """Sends SIGKILL, and requires that the node has not ended before."""
        self.kill()
        self.expect_exit(-signal.SIGKILL)


def join(name, *command, **options):
    """Starts a Node, and returns it when it has joined its cluster."""
    node = Node(name, *command, **options)
    node.await_up()
    return node


def request(url, body=None, headers=None, method=None):
    """Returns the status, such as "200 OK", and the body of an HTTP response."""
    message = urllib.request.Request(url, body and body.encode(), headers or {}, method=method)
    without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        response = without_proxy.open(message, timeout=120)
    except urllib.error.HTTPError as error:
        response = error
    with response:
        return f"{response.status} {response.reason}", response.read().decode().rstrip("\n")


def fetch(url, body=None):
    """Returns the body of an HTTP response, which must have the status 200."""
    status, text = request(url, body)
    expect(status == "200 OK", f"{url} has responded with {status}: {text}")
    return text
