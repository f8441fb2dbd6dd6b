"""A program that is stopped while its server is frozen reports the lost writes, and exits."""

import signal
from pathlib import Path

from postgresql import Server
from processes import Process, expect

server = Server().create().start()
source = Path(__file__).with_name("frozen_store.jan")
options = ["--store", server.url(), "--drain", "1s", "--shutdown", "1s"]
program = Process(["janusc", "run", source, "--", *options], "program.log", reads_input=True)
program.send(60_000)
program.await_log("^0 calls have failed")

server.process.freeze()
program.send(500)
program.await_log("^3000 calls have failed")
program.signal(signal.SIGTERM)
program.expect_exit(1)
expect(program.logged("the program ends while the store is away"), "the loss was not reported")
