"""Times the commands of `janusc` and the build of Conduit, whose only peer is an older Janus."""

import shutil
import tempfile
from pathlib import Path

from processes import run
from programs import HERE, Bench, Command, Result, timed
from projects import LINES_PER_FILE, janus_project

CONDUIT = HERE.parents[2] / "examples/conduit"


def time_command(build: Path, command: str, files: int) -> Result:
    root = Path(tempfile.mkdtemp(dir="."))
    janus_project(root, files)
    operands: dict[str, Command] = {
        "doc": [root, "-o", root / "doc"],
        "compile": [*sorted(root.glob("*.jan")), "--out-dir", root / "out"],
    }
    result = timed([build / "bin/janusc", command, *operands.get(command, [root])])
    return Result(result.seconds, "")


def time_conduit(build: Path, configuration: str, sources: list[Path]) -> Result:
    root = Path(tempfile.mkdtemp(dir="."))
    for source in sources:
        shutil.copy(source, root)
    (root / "CMakeLists.txt").write_text(
        "cmake_minimum_required(VERSION 4.4)\nproject(conduit LANGUAGES CXX)\n"
        "find_package(Janus CONFIG REQUIRED)\nadd_executable(conduit)\n"
        f"janus_add_sources(conduit SOURCES {' '.join(source.name for source in sources)})\n"
    )
    if (build / "cmake_install.cmake").exists():
        run("cmake", "--install", build, "--prefix", root.absolute() / "janus")
        build = root.absolute() / "janus"
    options = [f"-DCMAKE_BUILD_TYPE={configuration}", f"-DJanus_ROOT={build}"]
    run("cmake", "-S", root, "-B", root / "build", "-G", "Ninja", *options)
    command: Command = ["env", "CCACHE_DISABLE=1", "cmake", "--build", root / "build"]
    return Result(timed(command).seconds, "")


def compare_tools(bench: Bench, older: Path | None) -> None:
    builds = {"Janus": bench.build} | ({"older": older} if older else {})
    for command in "check", "fmt", "doc", "compile":
        for files in (12, 120) if bench.is_selected(f"janusc.{command}") else ():
            sides = {side: time_command(build, command, files) for side, build in builds.items()}
            bench.record(f"janusc.{command}", files * LINES_PER_FILE, sides)
    sources = sorted(set(CONDUIT.glob("*.jan")) - set(CONDUIT.glob("*_test.jan")))
    lines = sum(source.read_text().count("\n") for source in sources)
    for kind in "Debug", "Release":
        if bench.is_selected(name := f"conduit.{kind.lower()}"):
            sides = {side: time_conduit(build, kind, sources) for side, build in builds.items()}
            bench.record(name, lines, sides)
