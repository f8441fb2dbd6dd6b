"""Executes the pages of the manual that the arguments name, in order and in one shell.

The opening fence of a block selects the action:

    ```janus NAME.jan   saves the block under that name, in the shell's current folder
    ```console          runs the lines that begin with `$ `. The other lines are the expected
                        output, in which … matches any text. A command that ends in `&` starts a
                        node, and the script waits for that node to come up.

$DATABASE and $NEW_DATABASE are empty PostgreSQL databases. If PostgreSQL is not installed, they are
SQLite files, and a successful run of a page that uses them is reported as skipped.
"""

import difflib
import itertools
import os
import re
import shlex
import sys
from pathlib import Path

from postgresql import Server, find_programs
from processes import Process, Skip, expect, wait_until

TRANSCRIPT = Path("transcript").absolute()
BLOCK = Path("block").absolute()
# A rehearsal prints these lines only if it is slow.
PROGRESS = re.compile(r"janusc: (rehearsing |recording |(seed|upgrade|rollback) \d+ of \d+ )")


class Shell(Process):
    def __init__(self, variables):
        command = ["bash", "-uo", "pipefail"]
        super().__init__(command, "shell.log", variables, reads_input=True)
        self._numbers = itertools.count()

    def execute(self, command, errors="&1"):
        """Appends the command's output to the transcript, and returns whether it succeeded."""
        number = next(self._numbers)
        redirected = f"eval {shlex.quote(command)} </dev/null >>{TRANSCRIPT} 2>{errors}"
        self.send(redirected, f"echo command {number} has ended with $?")
        return self.await_log(f"command {number} has ended with (.*)") == "0"

    def enter(self, command):
        """Executes a command of the page as a reader would."""
        with open(TRANSCRIPT, "a") as transcript:
            print("$", command, file=transcript)
        if command == "janusc cluster grains":
            wait_until(lambda: self.execute(f"[[ -n $({command}) ]]"), "a heartbeat has the counts")
        if command.endswith("&"):
            log = Path(f"node{next(self._numbers)}.log")
            self.execute(command, errors=log)
            wait_until(lambda: re.search("this node .* is up", log.read_text()), "the node is up")
        else:
            self.execute(command)


def matches(expected_line, line):
    return re.fullmatch(".*".join(map(re.escape, expected_line.split("…"))), line)


page = "".join(Path(os.environ["OLDPWD"], name).read_text() for name in sys.argv[1:])
needs_server = "$DATABASE" in page
stores = {"DATABASE": "other.db", "NEW_DATABASE": "new.db"}
if needs_server and find_programs():
    server = Server().create("--data-checksums").start()
    server.sql("CREATE DATABASE restored")
    stores = {"DATABASE": server.url(), "NEW_DATABASE": server.url("restored")}
shell = Shell(stores)
expected = []
for fence, block in re.findall(r"(?ms)^```([^\n]*)\n(.*?)^```", page):
    if file := re.fullmatch(r"janus (.*\.jan)", fence):
        BLOCK.write_text(block)
        shell.execute(f"install -D -m 644 {BLOCK} {file[1]}")
    elif fence == "console":
        expected += block.splitlines()
        for command in re.findall(r"(?m)^\$ (.*)", block):
            shell.enter(command)

found = [line for line in TRANSCRIPT.read_text().splitlines() if not PROGRESS.match(line)]
difference = "\n".join(difflib.unified_diff(expected, found, "page", "output", lineterm=""))
expect(len(found) == len(expected) and all(map(matches, expected, found)), "\n" + difference)
if needs_server and not find_programs():
    raise Skip("PostgreSQL is not installed (package postgresql)")
