#!/usr/bin/env python3
"""Edits the project in edited/, and checks what is compiled again and that nothing is stale.

Usage: edits.py ROUNDS JANUSC    builds with `janusc run`
       edits.py ROUNDS           builds with janus_add_sources(); see tests/project/cmake

Each kind of edit must compile exactly the objects that are listed here. Then each round makes a
random sequence of edits and builds, and compares the result with a clean build. $SEED chooses
other edits.
"""

import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

NUMBER = r"\b\d{4}\b"


def call(*command, folder=None):
    done = subprocess.run([str(word) for word in command], cwd=folder, text=True,
                          capture_output=True, env=os.environ | {"JANUS_STORE": "memory"})
    if done.returncode != 0 or "without the cache" in done.stderr:
        sys.exit(f"FAILED: {command}\n{done.stdout}{done.stderr}")
    return done


class Janusc:
    """Builds with a cache of its own."""

    def __init__(self, sources, folder):
        self.sources, self.folder = sources, folder

    def build(self):
        """Returns the program, and the names of the files that were compiled."""
        os.environ["JANUS_CACHE_DIR"] = str(self.folder)
        before = set(self.folder.rglob("module.o"))
        program = call(sys.argv[2], "run", "--no-run", "main.jan", folder=self.sources).stdout
        return program.strip(), {re.search(rb"\0(\w+)\.jan\.cpp\0", file.read_bytes())[1].decode()
                                 for file in set(self.folder.rglob("module.o")) - before}


class CMake:
    """Builds in a folder of its own."""

    def __init__(self, sources, folder):
        self.folder = folder
        sanitize = os.environ["SANITIZE"]
        call(os.environ["CMAKE"], "-S", sources, "-B", folder, "-G", os.environ["GENERATOR"],
             f"-DCMAKE_CXX_COMPILER={os.environ['CXX_COMPILER']}",
             f"-DCMAKE_CXX_FLAGS={sanitize and '-fsanitize=' + sanitize}",
             f"-DJanus_ROOT={os.environ['STAGING']}")

    def build(self):
        log = call(os.environ["CMAKE"], "--build", self.folder, "-j2").stdout
        return self.folder / "edited", set(re.findall(r"Building CXX .*/(\w+)\.jan\.cpp", log))


class Project:
    def __init__(self, folder):
        self.folder = shutil.copytree(Path(__file__).parent / "edited", folder)
        self.numbers = iter(range(2000, 10000))

    def texts(self):
        return {file.stem: file.read_text() for file in sorted(self.folder.glob("*.jan"))}

    def write(self, module, text):
        if text != self.texts()[module]:
            (self.folder / f"{module}.jan").write_text(text)

    def replace(self, module, pattern, replacement, choose=lambda matches: matches[0]):
        """Replaces one match. A `#` in the replacement becomes a number that is still unused."""
        text = self.texts()[module]
        match = choose(list(re.finditer(pattern, text, re.M)))
        new = match.expand(replacement.replace("#", str(next(self.numbers))))
        self.write(module, text[:match.start()] + new + text[match.end():])

    def add_case(self):
        name = f"Case{next(self.numbers)}"
        self.replace("stock", r"message StockMsg \{", rf"\g<0> {name}(String),")
        self.replace("stock", r"^ *\| Put", rf"        | {name}(_) => level = 0\n\g<0>")

    def expected(self):
        """Returns the numbers that the program must print, and the places of its panics."""
        texts = self.texts()
        return (set(re.findall(NUMBER, "".join(texts.values()))),
                {f"{module}.jan:{number}" for module, text in texts.items()
                 for number, line in enumerate(text.splitlines(), 1) if "// panics" in line})


def kinds_of_edits(project):
    """Lists each edit with what it compiles: first with janusc, and then with CMake."""
    def edit(*arguments):
        return lambda: project.replace(*arguments)

    everything = "base stock orders main"
    return {
        "a comment": (edit("base", "^pub struct", r"/// Note#\n\g<0>"), "base", "base"),
        "a comment in a generic function":
            (edit("base", r"^ +items\[", r"    // Note#\n\g<0>"), "base", "base"),
        "a handler": (edit("stock", rf'{NUMBER}"', '#"'), "stock", "stock"),
        "a field of a grain": (edit("stock", "^ +var items", r"    var field# := 0\n\g<0>"),
                               "stock", "stock"),
        "a field of an actor": (edit("stock", "^ +var shift", r"    var field# := 0\n\g<0>"),
                                "stock", "stock"),
        "a message case": (project.add_case, "stock orders", "stock orders main"),
        "a function": (edit("base", "^pub func weigh", r"pub func added#() do end\n\g<0>"),
                       "base", everything),
        "a constant": (edit("base", rf"STEP = {NUMBER}", "STEP = #"), "orders", everything),
        "a private function": (edit("base", "^pub func weigh", r"func helper#() do end\n\g<0>"),
                               "base", "base"),
        "a private constant": (edit("base", rf"FIRST = {NUMBER}", "FIRST = #"), "base", "base"),
        "a private variable": (edit("base", rf"second := {NUMBER}", "second := #"), "base", "base"),
        "a private text": (edit("base", rf'THIRD = "{NUMBER}', 'THIRD = "#'), "base", "base"),
    }


def edit_at_random(project, chance, history):
    module = chance.choice(sorted(project.texts()))

    def anywhere(*arguments):
        return lambda: project.replace(*arguments, chance.choice)

    def go_back():
        for name, text in chance.choice(history).items():
            project.write(name, text)

    edits = [kind[0] for kind in kinds_of_edits(project).values()] + [
        anywhere(module, "^", r"\n"),
        anywhere(module, "^", r"// Note#\n"),
        anywhere("base", "^pub", r"pub func generic#[T](value: T) -> T do\n    value\nend\npub"),
        anywhere("base", "^pub", r'pub let TEXT# = "text"\npub'),
        anywhere("base", "^    count:", r'    field#: String = "text",\n\g<0>'),
        anywhere("base", NUMBER, "#"),
        anywhere("base", NUMBER, "#"),
        anywhere("stock", NUMBER, "#"),
        go_back]
    history.append(project.texts())
    chance.choice(edits)()


def check(project, builder, title):
    """Builds and runs the program. Returns what it has shown, and what was compiled."""
    program, compiled = builder.build()
    done = call(program)
    panics = re.findall(r"^crash: .*?(\w+\.jan[.\w]*:\d+)", done.stderr, re.M)
    shown = set(re.findall(NUMBER, done.stdout)), set(panics)
    if shown != project.expected():
        sys.exit(f"FAILED: {title}: {shown} instead of {project.expected()}\n{done.stderr}")
    with_backtraces = sorted(re.findall(r"\w+\.jan[.\w]*:\d+", done.stderr))
    return (done.stdout, with_backtraces), compiled


def main(work):
    project = Project(work / "sources")
    Builder = Janusc if len(sys.argv) > 2 else CMake
    builder = Builder(project.folder, work / "cached")
    check(project, builder, "the first build")
    for title, (edit, by_janusc, by_cmake) in kinds_of_edits(project).items():
        edit()
        _, compiled = check(project, builder, title)
        wanted = set((by_janusc if Builder is Janusc else by_cmake).split())
        if compiled != wanted:
            sys.exit(f"FAILED: {title} compiles {sorted(compiled)} instead of {sorted(wanted)}")

    chance, history = random.Random(os.environ.get("SEED", "1")), []
    for number in range(int(sys.argv[1])):
        for _ in range(2):
            for _ in range(chance.randint(1, 3)):
                edit_at_random(project, chance, history)
            cached, _ = check(project, builder, f"round {number}")
        clean, _ = check(project, Builder(project.folder, work / "clean"), f"clean build {number}")
        shutil.rmtree(work / "clean")
        if cached != clean:
            sys.exit(f"FAILED: round {number} shows {cached}, but a clean build {clean}")


with tempfile.TemporaryDirectory() as temporary:
    main(Path(temporary))
