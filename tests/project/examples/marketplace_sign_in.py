"""Attacks the sign-in of examples/marketplace while its users sign in, and signs one out."""

import http.client
import json
import select
import time
from http.cookies import SimpleCookie

from processes import Process, expect, expect_equal

ENVIRONMENT = {"JANUS_SESSION_KEY": "k" * 32, "JANUS_SELLER_CODE": "invitation"}
PASSWORD = "correct horse"
HOME, TRAVEL, STRANGER = "127.0.0.1", "127.0.0.2", "127.0.0.3"
BOTNET = [f"127.0.1.{number}" for number in range(1, 251)]

command = ["marketplace", "--store", "marketplace.db", "--port", 0]
port = int(Process(command, "node.log", ENVIRONMENT).await_log(r"listening on \S+:(\d+)"))


def send(method, path, body=None, address=HOME, cookie="", content_type="application/json"):
    """Sends a request, and returns its connection without waiting for the response."""
    connection = http.client.HTTPConnection("127.0.0.1", port, source_address=(address, 0))
    headers = {"Content-Type": content_type, "Cookie": cookie}
    connection.request(method, path, None if body is None else json.dumps(body), headers)
    return connection


def status_of(*request, **options):
    return send(*request, **options).getresponse().status


def attempt(name, password, address, cookie=""):
    return send("POST", "/sign-in", {"name": name, "password": password}, address, cookie)


def sign_in(name, address, cookie=""):
    """Returns the cookies of a successful sign-in by their names, each as a request has it."""
    response = attempt(name, PASSWORD, address, cookie).getresponse()
    expect_equal((name, address, response.status), (name, address, 204))
    cookies = SimpleCookie("; ".join(response.headers.get_all("Set-Cookie")))
    return {key: f"{key}={morsel.value}" for key, morsel in cookies.items()}


def answered(connections, timeout=0):
    sockets = select.select([each.sock for each in connections], [], [], timeout)[0]
    return [each for each in connections if each.sock in sockets]


def flood(attempts):
    """Sends all attempts at once, and returns their connections when the first has a response."""
    connections = [attempt(name, "not the password", address) for name, address in attempts]
    answered(connections, timeout=None)
    return connections


def close(connections):
    for each in connections:
        each.close()


print("A wrong password locks nobody out, even at the same address.")
sign_in("ann", HOME)
for address in (HOME, TRAVEL):
    expect_equal(attempt("ann", "not the password", address).getresponse().status, 401)
    sign_in("ann", address)

print("A flood from one address holds up neither a new address, nor a known browser at that one.")
device = sign_in("bob", STRANGER)["device"]
guesses = flood([("bob", STRANGER)] * 250)
sign_in("bob", TRAVEL)
sign_in("bob", STRANGER, device)
sign_in("newcomer", STRANGER)
close(guesses)

print("Many addresses get one guess a second, and hold up neither a known address nor a browser.")
device = sign_in("cy", HOME)["device"]
start = time.monotonic()
guesses = flood([("cy", address) for address in BOTNET])
for _ in range(3):
    sign_in("cy", HOME)
    sign_in("cy", BOTNET[0], device)
checked = [each.getresponse().status for each in answered(guesses)].count(401)
expect(checked <= 1 + time.monotonic() - start, f"{checked} guesses have been checked")
close(guesses)

print("Signing out ends one session, also for a copy of its token. A form cannot sign in or out.")
session, other_session = (sign_in("di", HOME)["session"] for _ in range(2))
credentials = {"name": "di", "password": PASSWORD}
for path in ("/sign-in", "/sign-out"):
    status = status_of("POST", path, credentials, cookie=session, content_type="text/plain")
    expect_equal((path, status), (path, 415))
expect_equal(status_of("GET", "/api/Cart/di/Show", cookie=session), 200)
response = send("POST", "/sign-out", {}, cookie=session).getresponse()
expect_equal(SimpleCookie(response.headers["Set-Cookie"])["session"]["max-age"], "0")
for path in ("/me", "/sales", "/api/Cart/di/Show"):
    expect_equal((path, status_of("GET", path, cookie=session)), (path, 401))
    expect_equal((path, status_of("GET", path, cookie=other_session)), (path, 200))

print("Sign-ups do not fill the queue of hashes, whether they come from one address or from many.")
sign_ups = flood([(f"one{number}", STRANGER) for number in range(150)])
sign_in("another", TRAVEL)
sign_ups += flood([(f"many{number}", address) for number, address in enumerate(BOTNET)])
for _ in range(3):
    sign_in("di", HOME)
statuses = [each.getresponse().status for each in answered(sign_ups)]
expect(503 not in statuses, "the queue of hashes has been full")
