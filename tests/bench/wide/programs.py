"""Builds the programs of `./dev bench wide`, runs them, and compares what they report.

`PROGRAM NAME INPUT MILLIS` runs a workload on the file INPUT once for its checksum, and then in
doubling batches until one takes MILLIS of CPU time. The file NAME.result gets the nanoseconds of
one run, and after a line break the checksum. Without arguments, a program lists its workloads.
"""

import functools
import resource
import shutil
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import processes
from processes import expect, run

HERE = Path(__file__).parent
Command = list[str | int | Path]


@dataclass
class Result:
    seconds: float  # of CPU time
    checksum: str


# The results of one workload at one size, by the name of the side.
Sides = dict[str, Result]


@dataclass
class Bench:
    build: Path
    millis: int
    is_selected: Callable[[str], bool]
    record: Callable[[str, int, Sides], None]  # takes the name of a workload and the size


@functools.cache
def janus(build: Path, name: str) -> Path:
    output = Path(name).absolute()
    run(build / "bin/janusc", "build", HERE / f"{name}.jan", "-o", output)
    return output


@functools.cache
def peer(name: str) -> Command:
    output = Path(f"peer_{name}").absolute()
    if name == "Node":
        return ["node", HERE / "peer.mjs"]
    if name == "Go":
        run("go", "build", "-o", output, HERE / "peer.go", env={"GO111MODULE": "off"})
    else:
        compiler = ["ccache", "g++"] if shutil.which("ccache") else ["g++"]
        run(*compiler, "-std=c++23", "-O2", "-DNDEBUG", "-c", HERE / "peer.cpp", "-o", "peer.o")
        run("g++", "peer.o", "-o", output, "-lre2", "-lsimdjson", "-lsqlite3")
    return [output]


def take_result(name: str) -> Result:
    file = Path(f"{name}.result")
    nanos, _, checksum = file.read_text().partition("\n")
    file.unlink()
    return Result(int(nanos) / 1e9, checksum)


def timed(command: Command, source: str = "/dev/null", output: str = "output") -> Result:
    """Runs a command on files. Returns the CPU time of its processes, and its standard output.

    The file `errors` gets the standard error output.
    """

    def children_seconds() -> float:
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])

    words = list(map(str, command))
    before = children_seconds()
    with open(source) as stdin, open(output, "w") as out, open("errors", "w") as err:
        group = processes.process_group
        code = subprocess.call(words, stdin=stdin, stdout=out, stderr=err, process_group=group)
    seconds = children_seconds() - before
    errors = Path("errors").read_text()
    expect(code == 0, f"{words} has ended with {code}: {errors[-2000:]}")
    return Result(seconds, Path(output).read_text(errors="replace"))
