"""Runs commands and servers, and waits for conditions."""

import contextlib
import os
import signal
import subprocess
import time
from pathlib import Path


class Failure(Exception):
    """The cluster did not behave as the scenario requires, or the lab could not be set up."""


def run(*command, input=None):
    """Runs a command to its end and returns its output."""
    words = [str(word) for word in command]
    done = subprocess.run(words, input=input, capture_output=True, text=True, timeout=120)
    if done.returncode != 0:
        raise Failure(f"`{' '.join(words)}` failed: {done.stdout}{done.stderr}".strip())
    return done.stdout.strip()


def wait_until(condition, what, seconds=120):
    """Polls the condition, and raises a Failure if it does not become true in time."""
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(f"waited {seconds} s in vain until {what}")
        time.sleep(0.1)


class Process:
    """A server that appends its output to a log file. Signals reach its children too."""

    def __init__(self, command, log):
        with open(log, "a") as output:
            self._process = subprocess.Popen(
                [str(word) for word in command],
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
            )

    def is_running(self):
        return self._process.poll() is None

    def wait(self):
        """Waits for the process to end, and returns its exit code."""
        wait_until(lambda: not self.is_running(), f"{self._process.args} has ended")
        return self._process.returncode

    def memory_mib(self):
        """Returns the resident memory of the process alone."""
        pages = int(Path(f"/proc/{self._process.pid}/statm").read_text().split()[1])
        return pages * os.sysconf("SC_PAGE_SIZE") // 2**20

    def signal(self, number):
        """Sends a signal to the process alone."""
        self._process.send_signal(number)

    def freeze(self):
        self._signal_tree(signal.SIGSTOP)

    def resume(self):
        self._signal_tree(signal.SIGCONT)

    def kill(self):
        # A frozen parent can neither start another child nor react to the death of one.
        self.freeze()
        self._signal_tree(signal.SIGKILL)
        self.wait()

    def _signal_tree(self, number):
        if not self.is_running():
            return
        pid = self._process.pid
        children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
        for each in [pid, *map(int, children)]:
            with contextlib.suppress(ProcessLookupError):
                os.kill(each, number)
