"""Compares examples/kv_store with a dictionary, before and after a kill."""

import json
import random
from urllib.parse import quote, urlencode

from nodes import Node, fetch, request
from processes import expect, expect_equal


class Store(Node):
    def __init__(self):
        command = "kv_store", "--store", "kv.db", "--port", 0
        super().__init__("kv_store", *command, env={"JANUS_NODE": None})
        self.url = "http://127.0.0.1:" + self.await_log(r"on port (\d+)") + "/keys"

    def call(self, method, key, value=None):
        status, body = request(f"{self.url}/{quote(key, safe='')}", value, method=method)
        return int(status[:3]), body

    def scan(self, bounds, limit):
        page = json.loads(fetch(f"{self.url}?{urlencode({**bounds, 'limit': limit})}"))
        if page["next"] is None:
            return page["entries"]
        expect_equal(len(page["entries"]), limit)
        return page["entries"] + self.scan({**bounds, "from": page["next"]}, limit)

    def compare(self, model):
        entries = sorted(map(list, model.items()))
        for limit in 1, 7, 200:
            expect_equal(self.scan({}, limit), entries)
        for low, high in ("b", "c"), (entries[3][0], entries[20][0]), ("c", "b"):
            wanted = [entry for entry in entries if low <= entry[0] < high]
            expect_equal(self.scan({"from": low, "to": high}, 5), wanted)
        for key in KEYS:
            wanted = (200, model[key]) if key in model else (404, "no such key")
            expect_equal(self.call("GET", key), wanted)


KEYS = [head + tail for head in "abcé\U0010ffff" for tail in ["", *"ab /%\0ß"]]
choices = random.Random(1)
store, model = Store(), {}
for number in range(120):
    key = choices.choice(KEYS)
    if number % 5 == 4:
        expect_equal(store.call("DELETE", key)[0], 204)
        model.pop(key, None)
    else:
        model[key] = f"välue {number}"
        expect_equal(store.call("PUT", key, model[key])[0], 204)

expect_equal(store.call("PUT", "k" * 513, "value")[0], 400)
expect_equal(store.call("PUT", "large", "v" * 65537)[0], 400)
for query in "limit=0", "limit=201", "limit=x", "from=" + "k" * 2000:
    expect(request(f"{store.url}?{query}")[0].startswith("400"), f"{query} was accepted")
store.compare(model)
store.crash()
store = Store()
store.compare(model)
store.drain()
