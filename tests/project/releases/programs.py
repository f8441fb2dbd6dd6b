"""Compiles the examples and the new projects of earlier releases with today's janusc.

A program that fails must be fixed by the steps of the changelog, which STEPS repeats. The C++
compiler checks the code and instantiates its templates, but nothing is linked.
"""

import re
import shutil
from collections import namedtuple
from pathlib import Path

from history import COMMITS, FORMAT_7, export
from nodes import ROOT
from processes import Failure, expect, run

# `commit` is the latest of COMMITS that needs the step, and `words` is a quotation from "Upgrading"
# in the changelog. The step replaces the regular expression `old` by `new` in the `files`.
Step = namedtuple("Step", "commit words files old new")
STEPS = [
    Step(FORMAT_7, "Delete the line with `canonical`", "janus.toml", r"(?m)^canonical .*\n", ""),
    Step(FORMAT_7, "Replace `tell` by `send`", "*.cpp", r"\.tell\(", ".send("),
    Step(COMMITS[-1], "Add `.millis`", "*.jan", r"((?:idle_timeout\(|keep: )[\d_]+)\)",
         r"\1.millis)"),
    Step(COMMITS[-1], "Add `limit: 100`", "*.jan",
         r"\b([A-Z]\w*\.(?:all|by_\w+)\()(?![^)]*limit)([^)]*)\)",
         lambda call: f"{call[1]}{call[2]}{', ' if call[2] else ''}limit: 100)"),
]


def programs_of(commit):
    """Returns the folders of the commit's examples, and of what its `janusc new shop` writes."""
    root = export(commit, "examples", "templates/project")
    for template in list(root.glob("templates/**/*.in")):
        file = template.with_name(template.stem.replace("@name@", "shop"))
        file.write_text(template.read_text().replace("@name@", "shop"))
    marks = "examples/**/main.jan", "examples/*/CMakeLists.txt", "templates/*/*/janus.toml"
    return sorted({file.parent for mark in marks for file in root.glob(mark)})


def cpp_compiler():
    """Returns the command with which janusc compiles C++."""
    [toolchain] = Path(shutil.which("janusc")).parents[1].glob("lib*/janus/toolchain.txt")
    settings = re.findall(r"(?m)^(compiler|flag|include) (.*)", toolchain.read_text())
    return [f"-I{toolchain.parent / value}" if key == "include" else value
            for key, value in settings]


def compile_program(folder, checks_cpp):
    if (folder / "janus.toml").exists():
        run("janusc", "check", folder)
    root = folder / "src" if (folder / "src").exists() else folder
    hosts = sorted(root.rglob("*.cpp"))
    sources = sorted(root.rglob("*.jan") if hosts else root.glob("*.jan"),
                     key=lambda source: source.name != "main.jan")
    run("janusc", "check", "--module-root", root, *sources)  # Only this command reads the tests.
    shutil.rmtree("out", ignore_errors=True)
    run("janusc", "compile", "--out-dir=out", "--module-root", root, *sources,
        *(["--no-main"] if hosts else []))
    if checks_cpp:
        # A precompiled header would hide it if a header no longer declared what a host uses.
        files = [*hosts, *sorted(Path("out").rglob("*.cpp"))]
        Path("program.cpp").write_text("".join(f'#include "{file}"\n' for file in files))
        run(*compiler, *([] if hosts else ["-include", "runtime.hpp"]), "-fsyntax-only", "-Iout",
            "-I", root, "program.cpp")


def upgrade(folder, steps, checks_cpp):
    """Requires that the program fails before each step that changes it, and compiles in the end."""
    for step in steps:
        files = [file for file in folder.rglob(step.files) if re.search(step.old, file.read_text())]
        if not files:
            continue
        try:
            compile_program(folder, checks_cpp)
        except Failure:
            unused_steps.discard(step)
        else:
            raise Failure(f"{folder} compiles without the step: {step.words}")
        for file in files:
            file.write_text(re.sub(step.old, step.new, file.read_text()))
    compile_program(folder, checks_cpp)


sections = re.findall(r"(?ms)^### Upgrading$(.*?)^###? ", (ROOT / "CHANGELOG.md").read_text())
for step in STEPS:
    expect(step.words in " ".join("".join(sections).split()), f"the changelog lacks: {step.words}")

programs = {commit: programs_of(commit) for commit in COMMITS}
compiler = cpp_compiler()
Path("runtime.hpp").write_text("#include <janus/precompiled.hpp>\n")
is_clang = "clang" in run(compiler[0], "--version")
run(*compiler, "-c", "-x", "c++-header", "runtime.hpp", "-o", "runtime.hpp.gch",
    *(["-fpch-instantiate-templates"] if is_clang else []))

unused_steps = set(STEPS)
for position, commit in enumerate(COMMITS):
    for folder in programs[commit]:
        print(folder.relative_to(Path.cwd()))
        # To save time, the C++ of an older commit is checked only if some of it is written by hand.
        upgrade(folder, [step for step in STEPS if step.commit in COMMITS[position:]],
                checks_cpp=commit == COMMITS[-1] or any(folder.rglob("*.cpp")))
expect(not unused_steps, f"no program needs these steps: {unused_steps}")
