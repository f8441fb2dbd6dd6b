"""Checks the order, the retries and the limits of examples/job_queue, and kills it at work."""

import http.server
import json
import threading
import time
from collections import namedtuple

from nodes import Node, fetch, request
from processes import expect, expect_equal, wait_until

Attempt = namedtuple("Attempt", "key body time")
attempts = []
gate = threading.Event()  # While it is closed, the target does not respond.


class Target(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        attempts.append(Attempt(self.headers["Idempotency-Key"], body, time.time()))
        gate.wait()
        fails = body == "broken" or (body == "flaky" and bodies().count(body) == 1)
        self.send_response(500 if fails else 200)
        self.end_headers()


class Queues(Node):
    def __init__(self, *options):
        target = f"http://127.0.0.1:{receiver.server_port}/"
        command = "job_queue", "--store", "jobs.db", "--port", 0, "--target", target, *options
        super().__init__("job_queue", *command, env={"JANUS_NODE": None})
        self.url = "http://127.0.0.1:" + self.await_log(r"on port (\d+)") + "/queues/"

    def submit(self, queue, body, priority=0):
        return int(fetch(f"{self.url}{queue}?priority={priority}", body))

    def jobs(self, queue):
        return [job for _, job in json.loads(fetch(self.url + queue))]

    def stages(self, queue):
        return [job["stage"] for job in self.jobs(queue)]

    def await_stages(self, queue, stages):
        wait_until(lambda: self.stages(queue) == stages, f"the jobs of {queue} are {stages}")


def bodies():
    return [attempt.body for attempt in attempts]


def check_priorities():
    queues = Queues("--concurrency", 1)
    for body, priority in ("first", 0), ("low", 0), ("high", 9), ("middle", 5), ("later", 9):
        queues.submit("order", body, priority)
    expect_equal(request(queues.url + "order?priority=10", "job")[0], "400 Bad Request")
    gate.set()
    queues.await_stages("order", [])
    expect_equal(bodies(), ["first", "high", "later", "middle", "low"])
    once = [request(queues.url + "order", "job", {"Idempotency-Key": "k"})[1] for _ in range(2)]
    expect_equal(once, ["6", "6"])
    queues.await_stages("order", [])
    queues.drain()


def check_kills():
    """No request reaches a restarted program until its jobs have run by themselves."""
    options = "--concurrency", 2, "--attempts", 3, "--backoff", "300ms"
    queues = Queues(*options)
    for body in "a", "b", "flaky", "broken", "c":
        queues.submit("kills", body)
    wait_until(lambda: len(attempts) == 2, "two jobs run")
    expect_equal(queues.stages("kills"), ["Running"] * 2 + ["Ready"] * 3)
    queues.crash()
    gate.set()
    queues = Queues(*options)
    wait_until(lambda: "broken" in bodies() and "c" in bodies(), "the waiting jobs have started")
    queues.crash()
    queues = Queues(*options)
    wait_until(lambda: bodies().count("broken") >= 3, "the broken job has been retried")
    queues.await_stages("kills", ["Failed"])
    [job] = queues.jobs("kills")
    expect_equal((job["body"], job["attempts"], job["error"]), ("broken", 3, "status 500"))
    expect(all(bodies().count(body) >= 2 for body in ("a", "b", "flaky")), "a job was lost")
    expect_equal(len({(attempt.key, attempt.body) for attempt in attempts}), 5)
    queues.drain()


def check_rate():
    """A slow machine can only delay the jobs, so this checks how early they are."""
    gate.set()
    queues = Queues("--rate", 2)
    began = time.time()
    for number in range(5):
        queues.submit("rate", str(number))
    queues.await_stages("rate", [])
    expect_equal(sorted(bodies()), list("01234"))
    for attempt in attempts:
        expect(attempt.time >= began + int(attempt.body) // 2, f"job {attempt.body} was early")
    queues.drain()


receiver = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Target)
threading.Thread(target=receiver.serve_forever, daemon=True).start()
for check in check_priorities, check_kills, check_rate:
    attempts.clear()
    gate.clear()
    check()
receiver.shutdown()
