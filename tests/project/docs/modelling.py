"""modelling.py SEEDS: simulates the program of docs/guides/modelling.md under faults.

With `--planted`, it instead breaks each rule of the guide, and requires that a test then fails.
"""

import re
import shutil
import sys
from pathlib import Path

import processes
from nodes import ROOT
from processes import expect, expect_output

processes.COMMAND_TIMEOUT = 1200  # seconds, for many seeds in an unoptimised build

# Each mistake has a part of its test's name, the text of the guide, and the replacement.
MISTAKES = [
    ("at most one user", "@unique var name", "@index var name"),
    ("leaves nothing behind", "User(fan).enlist(.Confirm)", ""),
]

page = (ROOT / "docs/guides/modelling.md").read_text()
program = "\n".join(re.findall(r"(?ms)^```janus[^\n]*\n(.*?)^```", page))
shutil.copy(ROOT / "tests/project/docs/modelling_test.jan", ".")
faults = ["--nodes", 3, "--faults", "all,no-failover", "--time", "2h"]
simulate = ["janusc", "test", "--sim", *faults, "--seeds", sys.argv[1], "modelling_test.jan"]

if "--planted" in sys.argv:
    for test, right, wrong in MISTAKES:
        expect(right in program, f"the guide lacks {right!r}")
        Path("modelling.jan").write_text(program.replace(right, wrong))
        expect_output("to reproduce:", *simulate, "--filter", test, code=1)
else:
    Path("modelling.jan").write_text(program)
    expect_output(f"{sys.argv[1]} seeds passed, 0 failed", *simulate)
