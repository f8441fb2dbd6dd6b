"""Measures the time from an edit to the running program for this build, an older build and Go.

The systems take turns, and a figure is the median of the rounds. CPU times include all processes,
and the memory is that of the largest one. No compiler cache is used.
"""

import argparse
import contextlib
import ctypes
import functools
import os
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import services

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
PR_SET_CHILD_SUBREAPER = 36


def timed(*command, cwd=None, env=None):
    """Runs a command, and returns its wall seconds, its CPU seconds and its megabytes."""
    begun = time.monotonic()
    with tempfile.TemporaryFile() as log:
        process = subprocess.Popen([str(word) for word in command], cwd=cwd, stdout=log, stderr=log,
                                   stdin=subprocess.DEVNULL,
                                   env={**os.environ, "CCACHE_DISABLE": "1", **(env or {})})
        _, status, usage = os.wait4(process.pid, 0)
        if status != 0:
            log.seek(0)
            sys.exit(f"{log.read().decode()}bench: {' '.join(process.args)} has failed")
    seconds, usages = time.monotonic() - begun, [usage]
    with contextlib.suppress(ChildProcessError):
        while True:
            usages.append(os.wait4(-1, 0)[2])
    return (seconds, sum(one.ru_utime + one.ru_stime for one in usages),
            max(one.ru_maxrss for one in usages) / 1024)


def edit_string(file):
    """Changes the first string literal in the file that contains several words."""
    services.append_after(file, r'^ +[^/"\n]*"[^"\n]+ ', "x")


class Janus:
    """One build of Janus. Each project is built before its first edit is measured."""

    def __init__(self, folder, work, marketplace):
        self.folder, self.work, self.marketplace_source = folder, work, marketplace
        self.prepared = set()
        for name in ("chat", "hello", "job_board", "modules"):
            shutil.copytree(HERE / name, work / name)

    @functools.cached_property
    def prefix(self):
        if not (self.folder / "cmake_install.cmake").exists():
            return self.folder
        timed("cmake", "--install", self.folder, "--prefix", self.work / "janus")
        return self.work / "janus"

    def janusc(self, project, *arguments):
        return timed(self.prefix / "bin/janusc", *arguments, cwd=self.work / project,
                     env={"JANUS_CACHE_DIR": str(self.work / "caches" / project),
                          "JANUS_CACHE_MB": "8000"})

    def after(self, edit, project, build):
        if project not in self.prepared:
            self.prepared.add(project)
            build()
        edit()
        return build()

    def run(self, edit, project, *arguments):
        return self.after(edit, project, lambda: self.janusc(project, "run", *arguments))

    def first_run(self, project, *arguments):
        shutil.rmtree(self.work / "caches" / project, ignore_errors=True)
        self.prepared.add(project)
        return self.janusc(project, "run", *arguments)

    def cmake(self, project, *arguments):
        build = self.work / f"{project}-build"
        if not build.exists():
            timed("cmake", "-S", self.work / project, "-B", build, "-G", "Ninja",
                  "-DCMAKE_BUILD_TYPE=Debug", f"-DJanus_ROOT={self.prefix}")
        return timed("cmake", "--build", build, *arguments)

    @functools.cache
    def service(self, name):
        if name == "large":
            return services.large_project(self.work / name)
        return services.marketplace(self.marketplace_source, self.work / name)

    # Each of the following methods measures one round of a row.

    def small(self, project, module):
        file = self.work / project / f"{module}.jan"
        return self.run(lambda: edit_string(file), project, "main.jan")

    def first_hello(self):
        return self.first_run("hello", "main.jan")

    def mixed(self):
        """Adds a function to one of 20 modules, all of which import a module with a `use cpp`."""
        file = self.work / "mixed/shop_10.jan"
        if not file.exists():
            timed("bash", HERE / "mixed.sh", file.parent)
        function = f"pub func added_{next(services.numbers)}() do end\n"
        return self.run(lambda: file.write_text(file.read_text() + function), "mixed", "main.jan")

    def modules(self):
        return self.after(lambda: edit_string(self.work / "modules/shop_10.jan"), "modules",
                          lambda: self.cmake("modules", "--target", "shops"))

    def one_object(self, name):
        return self.after(lambda: (self.work / "modules-build/CMakeFiles" / name).unlink(), name,
                          lambda: self.cmake("modules", "--target", f"CMakeFiles/{name}"))

    def first_service(self, name):
        self.service(name)
        return self.first_run(name, "--no-run")

    def edited_service(self, name, edit):
        return self.run(getattr(self.service(name), edit), name, "--no-run")

    def service_with_cmake(self):
        service = self.service("cmake")
        if "cmake" not in self.prepared:
            service.write_cmake_lists()
        return self.after(service.add_field, "cmake", lambda: self.cmake("cmake"))

    def rehearsal(self):
        service, old = self.service("rehearsed"), self.work / "rehearsed-old"
        if not old.exists():
            shutil.copytree(service.root, old)
            service.add_field()
            # This compiles both versions, and runs only a short test.
            self.janusc("rehearsed", "test", "--upgrade-from", old, "--seeds", 1,
                        "--filter", "empty")
        return self.janusc("rehearsed", "test", "--upgrade-from", old)

    def dev(self, *arguments, cwd="."):
        return timed(self.work / "clone/dev", *arguments, cwd=self.work / "clone" / cwd,
                     env={"JANUS_CACHE_DIR": str(self.work / "clone/build/cache")})

    def demo(self):
        checkout = next((one for one in self.folder.parents if (one / "dev").is_file()), None)
        if checkout is None:
            sys.exit(f"bench: '{self.folder}' is not in a checkout, so it has no ./dev to measure")
        shutil.rmtree(self.work / "clone", ignore_errors=True)
        timed("git", "clone", checkout, self.work / "clone")
        return self.dev("demo")

    def first_project(self):
        created = self.dev("janusc", "new", "build/shop")
        run = self.dev("janusc", "run", "--no-run", cwd="build/shop")
        return created[0] + run[0], created[1] + run[1], max(created[2], run[2])

    def short_tests(self):
        return self.dev("test")


class Go:
    """Has the methods of Janus whose rows have a twin in Go. They return None for other rows."""

    def __init__(self, work):
        self.work = work
        self.env = {"GOCACHE": str(work / "cache"), "GOTOOLCHAIN": "local", "CGO_ENABLED": "0"}
        shutil.copytree(HERE / "go", work)

    def after(self, edit, *arguments, cwd):
        timed("go", *arguments, cwd=cwd, env=self.env)
        edit()
        return timed("go", *arguments, cwd=cwd, env=self.env)

    def small(self, project, _module):
        file = self.work / f"{project}.go"
        return self.after(lambda: services.append_after(file, '"edited', "x"), "run", file,
                          cwd=self.work)

    @functools.cached_property
    def large_part(self):
        version = subprocess.run(["go", "version"], stdout=subprocess.PIPE, text=True).stdout
        if int(re.search(r"go1\.(\d+)", version)[1]) >= 24:  # The project's go.mod asks for it.
            return services.large_project_in_go(self.work / "large")
        return None

    def edited_service(self, name, _edit):
        if name != "large" or self.large_part is None:
            return None
        field = f"    Probe{next(services.numbers)} int\n"
        return self.after(lambda: services.append_after(self.large_part, "Discount int\n", field),
                          "build", cwd=self.work / "large")


# A row has a title, the name of a method, and its arguments.
PARTS = {
    "small": [(f"{project}/{module}.jan", "small", project, module) for project, module in (
        ("hello", "main"), ("chat", "main"), ("chat", "room"), ("job_board", "main"),
        ("job_board", "jobs"), ("job_board", "crew"))] + [("hello: the first run", "first_hello")],
    "modules": [
        ("20 modules with C++: a declaration", "mixed"),
        ("20 modules, CMake: one module", "modules"),
        ("  its C++ alone", "one_object", "shops.dir/shops_janus/shop_10.jan.cpp.o"),
        ("  the same written by hand", "one_object", "by_hand.dir/by_hand.cpp.o")],
    "first": [("marketplace: the first run", "first_service", "marketplace")],
    "handler": [("marketplace: a handler", "edited_service", "marketplace", "edit_handler")],
    "field": [("marketplace: a new field", "edited_service", "marketplace", "add_field")],
    "case": [("marketplace: a new message case", "edited_service", "marketplace", "add_case")],
    "cmake": [("marketplace, CMake: a new field", "service_with_cmake")],
    "rehearsal": [("marketplace: a rehearsal", "rehearsal")],
    "large": [("10,000 lines: a new field", "edited_service", "large", "add_field")],
    "demo": [("./dev demo in a clean clone", "demo"), ("  then a first project", "first_project")],
    "test": [("./dev demo in a clean clone", "demo"), ("  then ./dev test", "short_tests")],
}
# These parts build Janus from its last commit, and so they run once, and only if they are named.
WHOLE_BUILDS = ("demo", "test")


def print_row(systems, rounds, title, method, *arguments):
    results = {name: [] for name in systems}
    for _ in range(rounds):
        for name, system in systems.items():
            if hasattr(system, method) and (result := getattr(system, method)(*arguments)):
                results[name].append(result)
    medians = {name: [statistics.median(column) for column in zip(*all_rounds)]
               for name, all_rounds in results.items()}
    line = f"{title:36}" + "".join(
        " {:8.2f} {:7.2f} {:5.0f}".format(*one) if one else " " * 23 for one in medians.values())
    if "before" in medians:
        line += f" {medians['before'][1] / medians['now'][1]:17.2f}"
    print(line.rstrip(), flush=True)


def folder_with_janusc(text):
    for folder in (Path(text), Path(text) / "build/release"):
        if (folder / "bin/janusc").exists():
            return folder.resolve()
    raise argparse.ArgumentTypeError(f"no bin/janusc in '{text}'; build it there with ./dev build")


def main():
    parser = argparse.ArgumentParser(prog="./dev bench --edit", description=__doc__)
    parser.add_argument("build", type=folder_with_janusc, help=argparse.SUPPRESS)
    parser.add_argument("parts", nargs="*", metavar="PART", help=", ".join(PARTS))
    parser.add_argument("--against", type=folder_with_janusc, metavar="OLDER",
                        help="a build folder, a checkout with build/release, or an installation")
    parser.add_argument("--rounds", type=int, default=3, metavar="N")
    parser.add_argument("--marketplace", type=Path, default=ROOT / "examples/marketplace",
                        metavar="FOLDER", help="a version of the example that both builds accept")
    options = parser.parse_intermixed_args()
    if options.rounds < 1 or not set(options.parts) <= set(PARTS):
        parser.error(f"--rounds must be positive, and the parts are {', '.join(PARTS)}")
    # mold links in a child that outlives it. Adopt such processes, so that their time counts.
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1)
    with tempfile.TemporaryDirectory() as work:
        builds = {"now": options.build, "before": options.against}
        systems = {name: Janus(folder, Path(work, name), options.marketplace)
                   for name, folder in builds.items() if folder}
        if shutil.which("go"):
            systems["Go"] = Go(Path(work, "go"))
        print(" " * 36 + "".join(f"{name:>23}" for name in systems))
        print(" " * 36 + "   wall s   CPU s    MB" * len(systems)
              + "  CPU, before/now" * ("before" in systems))
        for part in options.parts or [part for part in PARTS if part not in WHOLE_BUILDS]:
            for row in PARTS[part]:
                print_row(systems, 1 if part in WHOLE_BUILDS else options.rounds, *row)


if __name__ == "__main__":
    main()
