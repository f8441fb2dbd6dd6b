"""Tests that random programs of several modules mean the same in every build.

Each program is translated whole by `janusc run`, and module by module by the rules of
janus_add_sources(). Both translations must print what the reference interpreter prints. A failure
is reported on a line that begins with its seed, and its files are kept.
"""

import argparse
import collections
import concurrent.futures
import contextlib
import itertools
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile

from projects import PROBES, Project

HERE = pathlib.Path(__file__).resolve().parent
# Programs in one C++ file share their template instances, but larger batches leave cores idle.
MAX_BATCH_SIZE = 50
RUN_TIMEOUT_SECONDS = 120

CMAKE_LISTS = """cmake_minimum_required(VERSION 4.4)
project(Split LANGUAGES CXX)
add_executable(janus::janusc IMPORTED)
set_property(TARGET janus::janusc PROPERTY IMPORTED_LOCATION "{janusc}")
add_library(janus::runtime INTERFACE IMPORTED)
include("{root}/cmake/JanusAddSources.cmake")
"""


class ToolFailed(Exception):
    """Holds the output of the tool."""


def call(*command, folder=None, **environment):
    """Runs a tool and returns its output. Raises ToolFailed."""
    result = subprocess.run(command, cwd=folder, env=os.environ | environment, text=True,
                            stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if result.returncode != 0:
        raise ToolFailed(result.stdout or f"{command[0]}: exit code {result.returncode}")
    return result.stdout


def with_numbered_tokens(output):
    """Numbers the tokens in order of appearance, because they may be random."""
    numbers = {}
    return re.sub(r"(?m)^token (\d+)$",
                  lambda line: f"token {numbers.setdefault(line[1], len(numbers) + 1)}", output)


class Compiler:
    """A C++ compiler with its precompiled header. By default it is the one that built Janus."""

    def __init__(self, build, work, command=None, level="-O0"):
        lines = next(build.glob("lib*/janus/toolchain.txt")).read_text().splitlines()

        def values(*keys):
            return [line.split(" ", 1)[1] for line in lines if line.split(" ")[0] in keys]

        linker = values("compiler")[0]
        self.name = pathlib.Path(command or linker).name + level
        self.compile = [command or linker, *values("flag"), level, "-w",
                        *["-I" + folder for folder in values("include")]]
        self.link = [linker, *values("flag"), *["-fuse-ld=mold"] * bool(shutil.which("mold"))]
        self.libraries = values("link", "embed")
        header = work / f"{self.name}.hpp"
        header.write_text(f'#include <janus/precompiled.hpp>\n#include "{PROBES}/probes.hpp"\n')
        precompile = [*self.compile, "-c", "-x", "c++-header", header, "-o"]
        if "clang" in self.name:
            call(*precompile, f"{header}.pch", "-fpch-instantiate-templates", "-fpch-codegen")
            call(*self.compile, "-c", f"{header}.pch", "-o", f"{header}.o")
            self.libraries.insert(0, f"{header}.o")
        else:
            call(*precompile, f"{header}.gch")
        self.compile += ["-include", header]

    def build(self, projects, translation, executable):
        """Builds an executable that runs the program which ORACLE_SEED names."""
        lines = ["#define JANUS_GENERATED", "#include <probes.jan.cpp>"]
        for project in projects:
            lines += [f"#define main main_{project.seed}",
                      *[f"#include <{stem(module)}.cpp>" for module in project.modules],
                      "#undef main"]
        lines += ['int main(int argc, char** argv) {',
                  'switch (std::atoll(std::getenv("ORACLE_SEED"))) {',
                  *[f"case {p.seed}: return main_{p.seed}(argc, argv);" for p in projects],
                  "} return 2; }\n"]
        executable.with_suffix(".cpp").write_text("\n".join(lines))
        call(*self.compile, *[f"-I{project.folder / translation}" for project in projects],
             "-c", f"{executable}.cpp", "-o", f"{executable}.o")
        call(*self.link, f"{executable}.o", *self.libraries, "-o", executable)
        os.remove(f"{executable}.o")


def stem(module):
    return module.name.replace(".", "/") + ".jan"


def code_of(project, translation):
    """Returns the generated C++ without the #line directives, which name its folder, and without
    the symbol that only CMake adds."""
    folder = project.folder / translation
    return [re.sub(r"(?m)^#line .*\n|\n// The linker is asked .*\n.*\n", "", file.read_text())
            for file in sorted(folder.rglob("*.jan.?pp"))]


def run_program(project, executable):
    """Returns the output and the log. A program that kills itself is started once more."""
    output = log = ""
    with tempfile.TemporaryDirectory(dir=project.folder) as folder:
        environment = os.environ | {"ORACLE_SEED": str(project.seed)}
        store = "state.db" if project.kind == "grains" else "memory"
        for restart in ({}, {"ORACLE_RESTARTED": "1"}):
            try:
                result = subprocess.run([executable, "--store", store], cwd=folder, text=True,
                                        env=environment | restart, capture_output=True,
                                        errors="replace", timeout=RUN_TIMEOUT_SECONDS)
            except subprocess.TimeoutExpired:
                return output + "timeout\n", log
            output += result.stdout
            log += result.stderr
            if result.returncode != -signal.SIGKILL:
                break
    ending = f"exit code {result.returncode}\n" if result.returncode != 0 else ""
    return with_numbered_tokens(output) + ending, log


def differences(output, expected):
    """Describes the first wrong line of each kind, so that one fault does not hide another."""
    by_word = {}
    for line, right in itertools.zip_longest(output.split("\n"), expected.split("\n")):
        if line != right:
            by_word.setdefault(re.match("[a-z]*", right or "")[0], f"{line!r} instead of {right!r}")
    return ", ".join(by_word.values())


class Batch:
    """Programs that share a CMake project and their executables."""

    def __init__(self, build, work, seeds):
        self.tools = build / "bin"
        self.folder = work / str(seeds[0])
        self.projects = [Project(seed, self.folder) for seed in seeds]
        self.failed = set()
        self.identical = []
        self.refused = []

    def report(self, project, step, problem, log):
        file = project.folder / (step.replace(" ", "_") + ".log")
        file.write_text(log)
        self.failed.add(project)
        print(f"seed {project.seed} ({project.kind}): {step}: {problem} (see {file})\n", end="",
              flush=True)

    def report_tool(self, project, step, failure):
        error = re.search(r"error[\[:].*", str(failure)) or re.search(".+$", str(failure))
        self.report(project, step, error[0][:160] if error else "it fails", str(failure))

    def passing(self, step, action, projects):
        """Applies the action to each project, and returns those for which no tool fails."""
        passed = []
        for project in projects:
            try:
                action(project)
                passed.append(project)
            except ToolFailed as failure:
                codes = set(re.findall(r"error\[(\w+)\]", str(failure)))
                if step == "janusc compile" and project.may_be_refused and codes == {"S2031"}:
                    self.refused.append(project)
                else:
                    self.report_tool(project, step, failure)
        return passed

    def interpret(self, project):
        files = [module.file for module in project.modules]
        output = call(self.tools / "oracle", "run", *files, folder=project.folder)
        (project.folder / "expected").write_text(with_numbered_tokens(output))

    def translate_whole(self, project):
        # With --release, janusc precompiles nothing and writes one source file for each module.
        call(self.tools / "janusc", "run", "--release", "--no-run",
             project.folder / project.modules[-1].file, folder=project.folder,
             JANUS_CXX=HERE / "copy_sources.sh", JANUS_CXXFLAGS="-w",
             JANUS_CACHE_DIR=project.folder / "cache", ORACLE_COPY=project.folder / "whole")

    def configure(self, compiler):
        (self.folder / "CMakeLists.txt").write_text(
            CMAKE_LISTS.format(janusc=self.tools / "janusc", root=HERE.parents[3])
            + "".join(f"add_subdirectory({project.name})\n" for project in self.projects))
        call("cmake", "-G", "Ninja", "-B", "build", f"-DCMAKE_CXX_COMPILER={compiler.compile[0]}",
             "-DCMAKE_CXX_COMPILER_FORCED=ON", folder=self.folder)

    def outputs(self, project):
        """Maps the stem of each module to the stem of its files in the build folder."""
        # All programs have the same probes, so those of the first one serve the others too.
        first = self.projects[0].name
        return {"probes.jan": f"{first}/{first}_janus/probes.jan"} | {
            stem(module): f"{project.name}/{module.target}_janus/{stem(module)}"
            for module in project.modules}

    def run_rules(self, projects):
        stamps = [f"{output}.stamp" for p in projects for output in self.outputs(p).values()]
        if not all((self.folder / "build" / stamp).exists() for stamp in stamps):
            call("ninja", "-j1", "-k0", *stamps, folder=self.folder / "build")

    def translate_separately(self, project):
        self.run_rules([project])
        outputs = self.outputs(project)
        for (name, output), ending in itertools.product(outputs.items(), (".hpp", ".cpp")):
            copy = project.folder / "separate" / (name + ending)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(self.folder / "build" / (output + ending), copy)

    def isolate(self, projects, translation, compiler, failure):
        """Finds the programs that do not compile, and still checks the others."""
        if len(projects) > 1:
            errors = " ".join(re.findall(r".*error.*", str(failure)))
            named = [project for project in projects if f"/{project.name}/" in errors]
            parts = [[project] for project in named] + [[p for p in projects if p not in named]]
            for part in parts if named else [projects[::2], projects[1::2]]:
                self.check(part, translation, compiler)
        if len(projects) == 1 or self.failed.isdisjoint(projects):
            self.report_tool(projects[0], f"{translation} {compiler.name}", failure)

    def check(self, projects, translation, compiler):
        if not projects:
            return
        executable = self.folder / "program"
        try:
            compiler.build(projects, translation, executable)
        except ToolFailed as failure:
            self.isolate(projects, translation, compiler, failure)
            return
        for project in projects:
            output, log = run_program(project, executable)
            expected = (project.folder / "expected").read_text()
            if output != expected:
                step = "both" if project in self.identical else translation
                self.report(project, f"{step} {compiler.name}", differences(output, expected),
                            output + log)
        executable.unlink()

    def run(self, seeds_by_compiler):
        self.configure(next(iter(seeds_by_compiler)))
        valid = self.passing("interpreter", self.interpret, self.projects)
        whole = self.passing("janusc run", self.translate_whole, valid)
        # One Ninja for all is faster. A rule that fails runs again below, and is reported there.
        with contextlib.suppress(ToolFailed):
            self.run_rules(whole)
        separate = self.passing("janusc compile", self.translate_separately, whole)
        self.identical = [p for p in separate if code_of(p, "whole") == code_of(p, "separate")]
        different = [project for project in separate if project not in self.identical]
        for compiler, seeds in seeds_by_compiler.items():
            for translation, projects in (("whole", whole), ("separate", different)):
                self.check([p for p in projects if p.seed in seeds], translation, compiler)
        if not self.failed:
            shutil.rmtree(self.folder)
        return self


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=lambda path: pathlib.Path(path).resolve(),
                        help="a build folder with oracle, janusc and the runtime")
    parser.add_argument("first", type=int, help="the first seed")
    parser.add_argument("count", type=int, help="the number of seeds")
    parser.add_argument("--optimised", type=int, default=0, metavar="N",
                        help="also compile the first N programs with g++ -O2")
    parser.add_argument("--jobs", type=int, default=1, help="the number of batches at a time")
    options = parser.parse_args()
    if options.count < 1 or options.jobs < 1:
        parser.error("the numbers of seeds and of jobs must be at least 1")
    return options


def main():
    options = parse_arguments()
    seeds = range(options.first, options.first + options.count)
    optimised = seeds[:options.optimised]
    work = pathlib.Path(tempfile.mkdtemp(prefix="janus-split-")).resolve()
    size = min(MAX_BATCH_SIZE, -(-len(seeds) // options.jobs))
    with tempfile.TemporaryDirectory() as headers, \
            concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        compilers = {Compiler(options.build, pathlib.Path(headers)): seeds}
        if optimised:
            compilers[Compiler(options.build, pathlib.Path(headers), "g++", "-O2")] = optimised
        batches = list(pool.map(
            lambda at: Batch(options.build, work, seeds[at:at + size]).run(compilers),
            range(0, len(seeds), size)))
    total = collections.Counter(project.kind for batch in batches for project in batch.projects)
    failed = collections.Counter(project.kind for batch in batches for project in batch.failed)
    refused = sum(project not in batch.failed for batch in batches for project in batch.refused)
    agreed = len(seeds) - refused - sum(failed.values())
    print(f"seeds {seeds[0]} to {seeds[-1]} ({len(optimised)} also with g++ -O2): {agreed} agree "
          f"in both builds, {refused} refused with S2031, {sum(failed.values())} failed ("
          + ", ".join(f"{kind} {failed[kind]} of {total[kind]}" for kind in sorted(total)) + ")")
    if not failed:
        work.rmdir()
    return 1 if failed else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except ToolFailed as failure:
        sys.exit(f"compare.py: {failure}")
