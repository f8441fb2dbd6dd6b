"""Requires that the saved stores of earlier releases are still the files that they had."""

from history import FORMAT_7, RELEASE_0_2, export
from nodes import ROOT
from processes import run

FIXTURES = "tests/system/versions/fixtures"

for commit, then, now in (RELEASE_0_2, "1", "1"), (FORMAT_7, "1", "0"):
    run("diff", "-rq", export(commit, FIXTURES) / FIXTURES / then, ROOT / FIXTURES / now)
