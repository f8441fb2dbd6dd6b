"""Runs commands and servers, and waits for conditions.

The words of a command may be of any type. An argument `env` changes the environment for one
command, and the value None removes a variable.
"""

import contextlib
import glob
import os
import re
import shlex
import signal
import subprocess
import time
from pathlib import Path

SKIPPED = 77  # the exit code that CTest understands
COMMAND_TIMEOUT = 240  # seconds, enough to compile a program on a busy machine
QUICK_INTERVAL = 0.02  # seconds between the polls of a condition that is cheap to evaluate

process_group = None  # the group that all children join; run.py sets it


class Failure(Exception):
    """A program did not behave as the test requires, or the test could not be set up."""


class Skip(Exception):
    """This machine lacks something that the test needs."""


def expect(condition, complaint):
    if not condition:
        raise Failure(complaint)


def expect_equal(found, expected):
    expect(found == expected, f"expected {expected!r}, but found {found!r}")


def wait_until(condition, what, seconds=120, interval=0.1):
    """Polls the condition, and raises a Failure if it does not become true in time."""
    deadline = time.monotonic() + seconds
    while not condition():
        expect(time.monotonic() < deadline, f"waited {seconds} s in vain until {what}")
        time.sleep(interval)


def shifted_clock(shift):
    """Returns the variables that move a program's wall clock by an offset such as "+1h"."""
    libraries = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")
    if not libraries:
        raise Skip("libfaketime is not installed")
    return {"LD_PRELOAD": libraries[0], "FAKETIME": shift, "FAKETIME_DONT_FAKE_MONOTONIC": 1}


def settable_clock(file):
    """Like `shifted_clock`, but the program reads the offset from the file whenever it needs it."""
    variables = shifted_clock("")
    del variables["FAKETIME"]
    return {**variables, "FAKETIME_TIMESTAMP_FILE": Path(file).absolute(), "FAKETIME_NO_CACHE": 1}


def attempt(*command, input="", env=None):
    """Runs a command that may fail, and returns its `CompletedProcess`."""
    options = _options(command, env)
    return subprocess.run(**options, input=input, capture_output=True, timeout=COMMAND_TIMEOUT)


def run(*command, **options):
    """Runs a command that must succeed, and returns its standard output."""
    done = attempt(*command, **options)
    expect(done.returncode == 0, _describe(done))
    return done.stdout.strip()


def expect_output(text, *command, code=0, **options):
    """Requires that a command prints the text on either stream, and returns all that it prints.

    The exit code must be `code`, unless that is None.
    """
    done = attempt(*command, **options)
    output = done.stdout + done.stderr
    expect(text in output, f"expected {text!r}, but {_describe(done)}")
    expect(code in (None, done.returncode), f"expected the exit code {code}, but {_describe(done)}")
    return output


def expect_refusal(text, *command, **options):
    """Like `expect_output`, with the exit code for invalid usage."""
    return expect_output(text, *command, code=2, **options)


def await_output(text, *command):
    """Repeats a command until it prints the text, with any exit code."""

    def prints_text():
        done = attempt(*command)
        Path("last_command.log").write_text(_describe(done))
        return text in done.stdout + done.stderr

    wait_until(prints_text, f"the command prints {text!r}", interval=0.3)


class Process:
    """A server that appends its output to a log file. Signals reach its children too."""

    def __init__(self, command, log, env=None, stdout=None, reads_input=False):
        """If `stdout` names a file, the standard output is appended there instead of to the log."""
        self._log = Path(log)
        with open(log, "ab") as errors, open(stdout or log, "ab") as output:
            self._log_start = errors.tell()
            self._process = subprocess.Popen(
                **_options(command, env),
                stdin=subprocess.PIPE if reads_input else subprocess.DEVNULL,
                stdout=output,
                stderr=errors,
            )
        self.name = self._log.stem
        self.pid = self._process.pid

    def send(self, *lines):
        """Writes lines to the input of a process that was started with `reads_input`."""
        print(*lines, sep="\n", file=self._process.stdin, flush=True)

    def log(self):
        """Returns the complete lines that the log has gained since this process started."""
        text = self._log.read_bytes()[self._log_start :].decode(errors="replace")
        return text[: text.rfind("\n") + 1]

    def logged(self, pattern):
        """Returns all matches of a regular expression in the log, as `re.findall` does."""
        return re.findall(pattern, self.log(), re.MULTILINE)

    def await_log(self, pattern):
        """Waits for a match in the log, and returns it or its group. Fails if the process ends."""
        what = f"{self.name} logs {pattern!r}"
        self.await_end_or(lambda: self.logged(pattern), what)
        matches = self.logged(pattern)
        expect(matches, f"expected that {what}, but it has ended with {self._process.returncode}")
        return matches[0]

    def await_end_or(self, condition, what):
        wait_until(lambda: condition() or not self.is_running(), what, interval=QUICK_INTERVAL)

    def is_running(self):
        return self._process.poll() is None

    def wait(self):
        """Waits for the process to end, and returns its exit code, or the negated signal."""
        wait_until(lambda: not self.is_running(), f"{self.name} has ended", interval=QUICK_INTERVAL)
        return self._process.returncode

    def expect_exit(self, code=0):
        expect(self.wait() == code, f"{self.name} has ended with {self.wait()} instead of {code}")

    def memory_mib(self):
        """Returns the resident memory of the process alone."""
        pages = int(Path(f"/proc/{self.pid}/statm").read_text().split()[1])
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
        for each in [self.pid, *_children_of(self.pid)]:
            with contextlib.suppress(ProcessLookupError):
                os.kill(each, number)


def _children_of(pid):
    listing = Path(f"/proc/{pid}/task/{pid}/children")  # not every kernel has this file
    text = listing.read_text() if listing.exists() else attempt("pgrep", "-P", pid).stdout
    return [int(word) for word in text.split()]


def _options(command, env):
    variables = {**os.environ, **(env or {})}
    return {
        "args": [str(word) for word in command],
        "env": {name: str(value) for name, value in variables.items() if value is not None},
        "process_group": process_group,
        "encoding": "utf-8",
        "errors": "backslashreplace",
    }


def _describe(done):
    output = (done.stdout[-2000:] + done.stderr[-2000:]).strip()
    return f"`{shlex.join(done.args)}` ended with {done.returncode} and printed: {output}"
