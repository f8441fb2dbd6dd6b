"""The larger projects of `./dev bench --edit`, and the edits that are made to them."""

import itertools
import re
import shutil
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1] / "editor"))

import projects as editor

editor.FILES = 40  # of 250 lines each

numbers = itertools.count(1)  # Each edit is new, so that no cache has seen it.


def append_after(file, pattern, addition):
    text, count = re.subn(pattern, lambda match: match[0] + addition, file.read_text(), count=1,
                          flags=re.MULTILINE | re.DOTALL)
    assert count, f"{file} has no {pattern}"
    file.write_text(text)


class Service:
    """A project whose edits go into the first grain of `module`."""

    def __init__(self, root, module):
        self.root, self.module = root, module
        self.add_case()  # This provides a handler to edit.

    def edit_handler(self):
        append_after(self.module, r'log.debug\("probe', str(next(numbers)))

    def add_field(self):
        field = f"    var probe{next(numbers)} := 0\n"
        append_after(self.module, r"^(pub )?grain [^\n]* do\n", field)

    def add_case(self):
        case = f"Probe{next(numbers)}"
        header = re.compile(r"^(?:pub )?grain .*implements (?:.*, )?(\w+)", re.MULTILINE)
        protocol = header.search(self.module.read_text())[1]
        append_after(self.module, rf"message {protocol} \{{", f" {case},")
        append_after(self.module, r"^(pub )?grain .*?^    receive do\n",
                     f'        | {case} => log.debug("probe")\n')

    def write_cmake_lists(self):
        sources = [file.name for file in sorted(self.root.glob("*.jan"))]
        (self.root / "CMakeLists.txt").write_text(
            "cmake_minimum_required(VERSION 4.4)\nproject(service LANGUAGES CXX)\n"
            "find_package(Janus CONFIG REQUIRED)\nadd_executable(service)\n"
            "janus_add_sources(service SOURCES "
            + " ".join(name for name in sources if not name.endswith("_test.jan")) + ")\n")


def marketplace(source, root):
    """Copies the marketplace. The edits go into the grain's module that the most others import."""
    shutil.copytree(source, root)
    texts = {file: file.read_text() for file in sorted(root.glob("*.jan"))}
    grain = re.compile(r"^(pub )?grain .*^    receive do$", re.MULTILINE | re.DOTALL)
    return Service(root, max(
        (file for file, text in texts.items() if grain.search(text)),
        key=lambda file: sum(f"import {file.stem}\n" in text for text in texts.values())))


def large_project(root):
    """Writes 10,000 lines, in which every second actor of the editor's benchmark is a grain."""
    for part in editor.janus_project(root).parts:
        part.write_text(re.sub(r"(actor|spawn) (Stock\d*[02468]\()",
                               lambda match: "grain " * (match[1] == "actor") + match[2],
                               part.read_text()))
    return Service(root, root / "part4.jan")


def large_project_in_go(root):
    """Writes the twin of `large_project` with an HTTP server, and returns the file to edit."""
    part = editor.go_project(root).parts[4]
    packages = [number // editor.FILES_PER_PACKAGE for number in range(editor.FILES)]
    (root / "main.go").write_text(
        'package main\nimport "net/http"\n'
        + "".join(f'import "shop/p{package}"\n' for package in sorted(set(packages)))
        + "func main() {\n"
        + "".join(f"p{one}.Fill{2 * number + 1}(3)\n" for number, one in enumerate(packages))
        + 'http.ListenAndServe("127.0.0.1:0", nil)\n}\n')
    return part
