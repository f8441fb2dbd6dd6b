"""Measures the load of a real application: cold keys, low rates, many types and idle nodes.

The systems take turns on one PostgreSQL server, whose CPU time counts too. A figure is the median
of the rounds, and its parentheses hold the median of its ratios to the first column.
"""

import argparse
import functools
import os
import re
import shutil
import statistics
import sys
from pathlib import Path

HERE = Path(__file__).parent
sys.path.insert(0, str(HERE))

import accounts
import conduit
import marketplace
import processes
import transfers
from nodes import ROOT
from processes import attempt, run
from servers import Postgresql

processes.COMMAND_TIMEOUT = 1800  # seconds, for an optimised build of more than thirty grain types

# The function of each part, and the programs that it needs.
PARTS = {
    "go": (accounts.compare_with_go, ["transfers"]),
    "transfers": (transfers.compare_transfers, ["transfers"]),
    "indexes": (accounts.compare_indexes, ["accounts", "accounts_with_more_types"]),
    "orders": (marketplace.compare_orders, ["marketplace"]),
    "idle": (marketplace.compare_idle, ["marketplace"]),
    "lists": (conduit.compare_lists, ["conduit"]),
}


class Build:
    """Provides the programs, from a build folder of Janus or from a folder that --save has made."""

    def __init__(self, folder, is_older):
        self._folder = folder
        self._is_older = is_older

    def title(self, system):
        return f"older: {system}" if self._is_older else system

    def has(self, name):
        """Returns whether there is such a program. An older Janus may lack a feature for it."""
        janusc = self._folder / "bin/janusc"
        if not janusc.exists():
            return (self._folder / name).exists()
        main = ROOT / "examples" / name / "main.jan"
        main = main if main.exists() else HERE / f"{name}.jan"
        return not self._is_older or attempt(janusc, "check", main).returncode == 0

    @functools.cache
    def program(self, name):
        janusc = self._folder / "bin/janusc"
        if not janusc.exists():
            return self._folder / name
        sources = Path(f"{'older' if self._is_older else 'newer'}_{name}").absolute()
        if name in ("marketplace", "conduit"):
            main = shutil.copytree(ROOT / "examples" / name, sources) / "main.jan"
        else:
            main = shutil.copytree(HERE, sources) / f"{name.partition('_')[0]}.jan"
        if name == "accounts_with_more_types":
            accounts.write_more_types(sources / "more_types.jan")
        print(f"bench: building {self.title(name)}", file=sys.stderr)
        run(janusc, "build", main, "-o", sources / name)
        return sources / name

    def project(self, path):
        """Builds the project in a folder. Any other path is taken for an executable."""
        if not path.is_dir():
            return path
        sources = shutil.copytree(path, Path("other_project").absolute())
        run("env", "-C", sources, self._folder / "bin/janusc", "build", "-o", "program")
        return sources / "program"


class Bench:
    def __init__(self, options):
        self.options = options
        self.builds = [Build(options.against, True)] if options.against else []
        self.builds.append(Build(options.build, False))

    @functools.cached_property
    def postgresql(self):
        return Postgresql(self.options.commit_delay)

    def skips(self, cell):
        return any(re.search(pattern, cell) for pattern in self.options.skip)

    def compare(self, title, systems, group_size=None):
        """Prints a column for each system, which is a function that returns its figures by name.

        With `group_size`, the ratios refer to the first column of each group of that size.
        """
        names = list(systems)
        rounds = []
        for number in range(self.options.rounds):
            rounds.append({name: systems[name]() for name in names[:: -1 if number % 2 else 1]})

        def ratio(row, name, base):
            pairs = [(each[name].get(row), each[base].get(row)) for each in rounds]
            if any(figure is None or not divisor for figure, divisor in pairs):
                return ""
            return f"({statistics.median(figure / divisor for figure, divisor in pairs):.2f})"

        def cell(row, column, name):
            if row not in rounds[0][name]:
                return ""
            base = names[column - column % (group_size or len(names))]
            figure = statistics.median(each[name][row] for each in rounds)
            text = f"{figure:.{0 if figure >= 100 else 1 if figure >= 10 else 2}f}"
            return text if name == base else f"{text} {ratio(row, name, base)}"

        def print_row(heading, cells):
            print(f"{heading:40}" + "".join(f"{text:>20}" for text in cells))

        newer = [name for name in names if f"older: {name}" in names]
        print_row(title, names + [f"{name} / older" for name in newer])
        for row in dict.fromkeys(row for name in names for row in rounds[0][name]):
            cells = [cell(row, column, name) for column, name in enumerate(names)]
            print_row(row, cells + [ratio(row, name, f"older: {name}") for name in newer])
        print()


def parse_options():
    def folder(path):
        return Path(os.environ["OLDPWD"], path)

    parser = argparse.ArgumentParser("./dev bench application", description=__doc__)
    add = parser.add_argument
    add("build", type=folder, help=argparse.SUPPRESS)
    add("parts", nargs="*", metavar="PART", help=f"{', '.join(PARTS)} (default: all)")
    add("--against", type=folder, metavar="OLDER", help="a build folder, or one made by --save")
    add("--save", type=folder, metavar="FOLDER", help="only build the programs, into this folder")
    add("--other-conduit", type=folder, metavar="PROJECT", help="a service to compare in `lists`")
    add("--rounds", type=int, default=3, metavar="N")
    add("--rows", type=int, default=1_000_000, metavar="N", help="stored accounts, for `go`")
    add("--requests", type=int, default=4000, metavar="N", help="of each kind, for `go`")
    add(
        "--skip",
        action="append",
        default=[],
        metavar="REGEX",
        help="leave out the figures of `go` that match, such as 'older: 3 nodes: hot read, busy'",
    )
    add("--seconds", type=int, default=10, metavar="N", help="for each timed measurement")
    add("--commit-delay", type=int, default=0, metavar="N", help="microseconds added to each sync")
    options = parser.parse_intermixed_args()
    if unknown := set(options.parts) - set(PARTS):
        parser.error(f"there is no part '{unknown.pop()}'")
    return options


bench = Bench(parse_options())
for part in bench.options.parts or PARTS:
    compare, programs = PARTS[part]
    if bench.options.save:
        bench.options.save.mkdir(parents=True, exist_ok=True)
        for program in programs:
            shutil.copy(bench.builds[-1].program(program), bench.options.save)
    else:
        compare(bench)
