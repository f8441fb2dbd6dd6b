"""Times the library, the changes to a large grain and the commands, beside the fastest peer.

Each workload has a small input and one that is ten times larger, and all sides must compute the
same result. All figures are CPU time, which includes the database server. The worst ratios come
first. The peer of a grain's turn, and of its undoing, is one synced transaction in SQLite.
"""

import argparse
import collections
import os
import sys
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from statistics import geometric_mean

HERE = Path(__file__).parent
sys.path[:0] = [str(HERE), str(HERE.parent / "application"), str(HERE.parent / "editor")]

import processes  # noqa: E402
from library import compare_library  # noqa: E402
from programs import Bench, Sides  # noqa: E402
from stores import SMALL_CHANGES, compare_commands, compare_turns  # noqa: E402
from tools import compare_tools  # noqa: E402

processes.COMMAND_TIMEOUT = 1200  # seconds, for compiling on a busy machine

# These families have no peer but an older Janus.
COMPILER = "janusc", "conduit"


@dataclass
class Measurement:
    size: int
    seconds: float
    peer: str  # the fastest, or empty if there is none
    peer_seconds: float

    @property
    def ratio(self) -> float:
        return self.seconds / self.peer_seconds if self.peer else 0


# The measurements of each workload, with the large input last.
rows: dict[str, list[Measurement]] = collections.defaultdict(list)
disagreements: list[str] = []


def family_of(name: str) -> str:
    return name.partition(".")[0]


def is_selected(name: str) -> bool:
    return not options.names or name.startswith(tuple(options.names))


def record(name: str, size: int, sides: Sides) -> None:
    if not is_selected(name):
        return
    own = sides.pop("Janus")
    for side, other in sides.items():
        start = max(len(os.path.commonprefix([own.checksum, other.checksum])) - 20, 0)
        found, expected = (each.checksum[start:][:60] for each in (own, other))
        if found != expected:
            disagreements.append(f"{name} of {size:,}: Janus has {found!r}, {side} {expected!r}")
    seconds, peer = min(((other.seconds, side) for side, other in sides.items()), default=(0, ""))
    rows[name].append(Measurement(size, own.seconds, peer, seconds))
    if sys.stderr.isatty():
        print(f"\r\033[K{name} {size:,}", end="\r", file=sys.stderr)


def print_row(name: str, *cells: str) -> None:
    print(f"{name:30}{''.join(f'{cell:>11}' for cell in cells)}".rstrip())


def figure(value: float) -> str:
    decimals = 0 if value >= 100 else 1 if value >= 10 else 2 if value >= 1 else 3
    return f"{value:,.{decimals}f}" if value else ""


def print_workloads(names: Iterable[str]) -> None:
    """The growth is the time for the large input divided by that for the small one."""
    print_row("", *"large size,Janus ms,peer ms,peer,ratio,if small,growth,of peer".split(","))
    for name in sorted(names, key=lambda name: -rows[name][-1].ratio):
        small, large = rows[name][0], rows[name][-1]
        figures = [large.ratio]
        if small is not large:
            figures += [small.ratio, large.seconds / small.seconds]
            figures += [large.peer_seconds / small.peer_seconds] if large.peer else []
        times = figure(1000 * large.seconds), figure(1000 * large.peer_seconds)
        print_row(name, f"{large.size:,}", *times, large.peer, *map(figure, figures))
    print()


def print_summary() -> None:
    ratios = {name: row[-1].ratio for name, row in rows.items() if row[-1].peer}
    compared = {name: each for name, each in ratios.items() if family_of(name) not in COMPILER}
    families = collections.defaultdict(list)
    for name, ratio in compared.items():
        families[family_of(name)].append(ratio)
    if families:
        print_row("", "workloads", "geom. mean")
    for family, each in sorted(families.items(), key=lambda one: -geometric_mean(one[1])):
        print_row(family, str(len(each)), figure(geometric_mean(each)))

    def target(title: str, limit: float, names: Iterable[str], is_mean: bool = False) -> None:
        if found := [ratios[name] for name in names if name in ratios]:
            ratio = geometric_mean(found) if is_mean else max(found)
            verdict = f"at most {limit}" + (", MISSED" if ratio > limit else "")
            print(f"{f'{title} ({len(found)})':63}{figure(ratio):>11}  {verdict}")

    def on_both_stores(*commands: str) -> list[str]:
        return [f"{store}.{command}" for store in ("sqlite", "postgresql") for command in commands]

    print()
    # The undoing would count each kind of change twice, and beside a peer that does more.
    in_mean = [name for name in compared if family_of(name) != "undo"]
    target("geometric mean, without undoing and compiling", 1.2, in_mean, is_mean=True)
    target("the worst workload, without compiling", 5, compared)
    target("the worst small change to a grain", 3, (f"grain.{kind}" for kind in SMALL_CHANGES))
    target("the worst undoing of one", 3, (f"undo.{kind}" for kind in SMALL_CHANGES))
    target("the worst of dump, verify and restore", 2, on_both_stores("dump", "verify", "restore"))
    target("the worst backfill", 5, on_both_stores("backfill"))
    target("the worst build of Conduit, against OLDER", 0.6, ["conduit.debug", "conduit.release"])


def parse_options() -> argparse.Namespace:
    def folder(path: str) -> Path:
        return Path(os.environ["OLDPWD"], path)

    parser = argparse.ArgumentParser("./dev bench wide", description=__doc__)
    add = parser.add_argument
    add("build", type=folder, help=argparse.SUPPRESS)
    add("names", nargs="*", metavar="NAME", help="runs the workloads whose names begin like this")
    add("--against", type=folder, metavar="OLDER", help="a build, for `janusc` and `conduit`")
    add("--millis", type=int, default=50, metavar="N", help="the least CPU time of a batch (50)")
    return parser.parse_intermixed_args()


options = parse_options()
bench = Bench(options.build, options.millis, is_selected, record)
compare_library(bench)
compare_turns(bench)
compare_commands(bench)
compare_tools(bench, options.against)
processes.expect(rows, "no workload has such a name")
for is_compiler in False, True:
    if names := [name for name in rows if (family_of(name) in COMPILER) == is_compiler]:
        print_workloads(names)
print_summary()
processes.expect(not disagreements, "\n".join(["the sides disagree:", *disagreements]))
