"""conduit_kills.py KILLS: kills nodes of examples/conduit during sign-ups and renames.

Three nodes share PostgreSQL. No user may be locked out, no name may have two users, and a name
without a user must be free.
"""

import concurrent.futures
import http.client
import itertools
import random
import sys
import threading
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))

from conduit_client import call, credentials, start
from nodes import ANY_PORT
from postgresql import Server
from processes import expect, expect_equal, wait_until

KILLS = int(sys.argv[1])
RENAMERS = 4
CONTESTED = [f"name{number}" for number in range(RENAMERS + 2)]
# The clients pause between two kills, because hashing passwords would fill the whole machine.
REQUESTS_BEFORE_KILL = 12
DUPLICATES = "SELECT count(*) * 2 - count(DISTINCT username) - count(DISTINCT email) FROM users"


def join(number):
    name = f"n{number}"
    cluster = ["--cluster", "conduit", "--node", name, "--listen", ANY_PORT]
    node = start(name, "--store", server.url(), *cluster)
    node.await_up()
    return node


def attempt(method, path, token=None, **body):
    """Calls any node. The status is None if the outcome is unknown."""
    try:
        status, reply = call(random.choice(nodes), method, path, token, **body)
    except (OSError, http.client.HTTPException):
        return None, None
    return status if status < 500 else None, reply


def insist(method, path, token=None, **body):
    outcome = []

    def is_known():
        outcome[:] = attempt(method, path, token, **body)
        return outcome[0]

    wait_until(is_known, f"{method} {path} has an outcome", interval=0.5)
    return outcome


def sign_up():
    name = f"user{next(serial_numbers)}"
    status, _ = attempt("POST", "/users", user=credentials(name))
    expect(status in (None, 201), f"the new name {name} was refused with {status}")
    sign_ups[name] = status
    return status


def rename(token):
    name = random.choice(CONTESTED)
    status, reply = attempt("PUT", "/user", token, user={"username": name})
    expect(status in (None, 200, 409), f"a rename was refused with {status}: {reply}")
    return status


def repeat(action, *arguments):
    while not is_killed.is_set():
        statuses.append(action(*arguments))


def kill_during_requests(number):
    is_killed.clear()
    goal = len(statuses) + REQUESTS_BEFORE_KILL
    with concurrent.futures.ThreadPoolExecutor(2 * RENAMERS) as pool:
        clients = [pool.submit(repeat, sign_up) for _ in range(2)]
        # The first user also competes with itself.
        clients += [pool.submit(repeat, rename, token) for token in tokens + tokens[:1]]
        try:
            wait_until(lambda: len(statuses) >= goal, "the clients are busy", interval=0.01)
            time.sleep(random.uniform(0, 0.1))  # so that the kill meets any step of a request
            nodes[number % 3].crash()
        finally:
            is_killed.set()
        nodes[number % 3] = join(3 + number)
    for client in clients:
        client.result()
    expect_equal(server.sql(DUPLICATES), "0")


server = Server().create().start()
nodes = [join(number) for number in range(3)]
serial_numbers, is_killed, sign_ups, statuses = itertools.count(), threading.Event(), {}, []
renamers = [credentials(f"renamer{number}") for number in range(RENAMERS)]
tokens = [insist("POST", "/users", user=user)[1]["user"]["token"] for user in renamers]
for kill in range(KILLS):
    kill_during_requests(kill)
    for token in tokens:
        expect_equal(insist("GET", "/user", token)[0], 200)

for name, status in sign_ups.items():
    if status is None:
        insist("POST", "/users", user=credentials(name))
    status, _ = insist("POST", "/users/login", user=credentials(name))
    expect(status == 200, f"{name} is locked out")
held = {insist("POST", "/users/login", user=user)[1]["user"]["username"] for user in renamers}
expect_equal(len(held), RENAMERS)
for name in CONTESTED + [user["username"] for user in renamers]:
    status, _ = insist("POST", "/users", user=credentials(f"late {name}") | {"username": name})
    expect_equal((name, status), (name, 409 if name in held else 201))
expect_equal(server.sql(DUPLICATES), "0")
expect(None in statuses, "no kill has interrupted a request")
counts = {status: statuses.count(status) for status in set(statuses)}
print(f"{KILLS} kills and {len(sign_ups)} sign-ups; the requests by status: {counts}")
