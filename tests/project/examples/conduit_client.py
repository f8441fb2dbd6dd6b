"""Starts and calls examples/conduit."""

import json

from nodes import Node, request

ENVIRONMENT = {"JANUS_SECRET": "s" * 32, "JANUS_NODE": None}
PASSWORD = "correct horse"


def start(name, *options):
    """Returns a Node whose `api` is the URL of its API."""
    node = Node(name, "conduit", "--port", 0, *options, env=ENVIRONMENT)
    node.api = "http://127.0.0.1:" + node.await_log(r"Listening on port (\d+)") + "/api"
    return node


def call(node, method, path, token=None, **body):
    """Returns the status and the decoded body. The named arguments are the request's JSON."""
    headers = {"Authorization": f"Token {token}"} if token else {}
    status, text = request(node.api + path, json.dumps(body) if body else None, headers, method)
    return int(status[:3]), json.loads(text) if text.startswith("{") else text


def credentials(name):
    return {"username": name, "email": f"{name}@example.com", "password": PASSWORD}
