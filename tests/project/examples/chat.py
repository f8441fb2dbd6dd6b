"""Calls examples/chat over HTTP, and kills it during an erasure. tests/system/web has its page."""

import base64
import contextlib
import json
import sqlite3

from nodes import Node, request
from processes import expect, expect_equal, wait_until

PIECE_SIZE = 256 * 1024
FILLED = 1000  # lines, which take ten turns to erase


class Chat(Node):
    def __init__(self, *options):
        command = "chat", "--store", "chat.db", "--port", 0, *options
        super().__init__("chat", *command, env={"JANUS_NODE": None})
        self._url = "http://127.0.0.1:" + self.await_log(r"localhost:(\d+)") + "/api/"

    def call(self, user, path, **arguments):
        """Returns the reply, or the name of the error."""
        headers = {"Authorization": "Bearer " + user, "Content-Type": "application/json"}
        status, body = request(self._url + path, json.dumps(arguments), headers)
        return json.loads(body) if status == "200 OK" else json.loads(body)["error"]

    def lobby(self, user, case, **arguments):
        return self.call(user, "Room/lobby/" + case, **arguments)

    def join(self, user, title):
        self.call(user, f"User/{user}/Join", title=title)
        wait_until(lambda: self.call(user, f"Room/{title}/Watch")["unread"] is not None, "joined")

    def search(self, word, before=2**50):
        return [number for number, _ in self.lobby("bob", "Search", word=word, before=before)]


def count_entries():
    with contextlib.closing(sqlite3.connect("file:chat.db?mode=ro", uri=True)) as store:
        return store.execute("SELECT count(*) FROM janus_entries").fetchone()[0]


chat = Chat("--fill", FILLED)
expect_equal(chat.lobby("ann", "Say", text="too early"), "Forbidden")
for user, title in ("ann", "lobby"), ("ann", "garden"), ("bob", "lobby"):
    chat.join(user, title)
hello = chat.lobby("ann", "Say", text="Hello, WORLD!")
chat.call("ann", "Room/garden/Say", text="roses")
long_word = chat.lobby("ann", "Say", text="\U00010400" * 500)
expect_equal(chat.search("\U00010400" * 500), [long_word])
expect_equal(chat.lobby("ann", "Say", text="x" * 501), "too_long")

expect_equal(chat.lobby("bob", "Watch")["unread"], 2)
chat.lobby("bob", "MarkRead", number=hello)
expect_equal(chat.lobby("bob", "Watch")["unread"], 1)

expect_equal(chat.search("world"), [hello])
expect_equal(chat.search("line", before=31), list(range(30, 10, -1)))
expect_equal(chat.lobby("bob", "Edit", number=hello, text="mine"), "not_your_line")
chat.lobby("ann", "Edit", number=hello, text="hello moon")
expect_equal([chat.search(word) for word in ("hello", "moon", "world")], [[hello], [hello], []])

shared = chat.lobby("ann", "Say", text="", file={"name": "a.bin", "size": PIECE_SIZE + 3})
whole, rest = (base64.b64encode(b"x" * size).decode() for size in (PIECE_SIZE, 3))
for piece, reply in (rest, "bad_piece"), (whole, None), (rest, None), ("", "bad_piece"):
    expect_equal(chat.lobby("ann", "Upload", number=shared, piece=piece), reply)
expect_equal(chat.lobby("bob", "Download", number=shared, offset=PIECE_SIZE), rest)
expect_equal(chat.lobby("ann", "Say", text="", file={"name": "a", "size": 2**25}), "file_too_large")
kept = chat.lobby("bob", "Say", text="goodbye")

expect_equal(chat.call("bob", "User/ann/Erase"), "Forbidden")
for user in "ann", "robot":
    expect_equal(chat.call(user, f"User/{user}/Erase"), None)
chat.crash()
chat = Chat()
wait_until(lambda: count_entries() == 3, "only Bob's line, its word and its author are stored")
expect_equal(chat.lobby("bob", "Read", number=1), {"lines": [], "older": None, "newer": kept})
expect_equal(chat.lobby("bob", "Download", number=shared, offset=0), "no_such_file")
expect_equal(chat.lobby("ann", "Say", text="still here"), "Forbidden")
expect_equal(chat.call("ann", "User/ann/Rooms"), [])
chat.drain()
expect("crash" not in chat.log(), "a grain has crashed")

chat = Chat("--fill", 150)
expect_equal(chat.lobby("bob", "Watch")["unread"], 100)
chat.drain()

with contextlib.closing(sqlite3.connect("chat.db")) as store, store:
    store.execute("UPDATE janus_entries SET value = substr(value, 2)")
chat = Chat()
expect_equal(chat.lobby("bob", "Search", word="goodbye", before=2**50), "StorageFailed")
chat.drain()
