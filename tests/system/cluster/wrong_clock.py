"""Schedules that have fired while the clock was far ahead continue once they are set again."""

import re
import time
from pathlib import Path

from nodes import configure
from processes import Process, expect, run, shifted_clock

configure(store="jobs.db")
program = run("janusc", "run", "--no-run", Path(__file__).with_suffix(".jan"))
for shift in "+30d", "+0":
    process = Process([program], "jobs.log", env=shifted_clock(shift))
    process.await_log("it has fired")
    process.expect_exit()
state = run("janusc", "state", "get", "wrong_clock.Job")
due_times = [int(digits) / 1000 for digits in re.findall(r"\b\d{13}\b", state)]
expect(len(due_times) == 2 and max(due_times) < time.time() + 7200, state)
