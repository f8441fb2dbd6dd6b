"""A program that is stopped while its server is frozen waits for --drain, and reports any loss."""

import signal
from pathlib import Path

from postgresql import Server
from processes import Process, expect, expect_equal

server = Server().create().start()


def start(name, drain):
    options = ["--store", server.url(), "--drain", drain, "--shutdown", "1s", name]
    command = ["janusc", "run", Path(__file__).with_name("frozen_store.jan"), "--", *options]
    return Process(command, name + ".log", reads_input=True)


hasty = start("counters", drain="1s")
hasty.send(60_000)
hasty.await_log("^0 calls have failed")
patient = start("drafts", drain="10m")
patient.await_log("the drafts are written")

server.process.freeze()
patient.signal(signal.SIGTERM)
hasty.send(500)
hasty.await_log("^3000 calls have failed")
hasty.signal(signal.SIGTERM)
hasty.expect_exit(1)
expect(hasty.logged("the program ends while the store is away"), "the loss was not reported")
expect_equal(hasty.logged("shutdown: .*(?:did not stop in time|are lost)"), [])

patient.await_log("first to wait for the store")
server.process.resume()
patient.expect_exit()
expect_equal(server.sql("SELECT count(bytes) FROM janus_grains WHERE type LIKE '%Draft'"), "200")
