#!/usr/bin/env python3
"""canonical.py [--write] JANUSC: checks that the manual and the examples have no old form.

With --write, `janusc fix` first rewrites them. Blocks that show a program of tests/language/seed
stay as they are, and so do those that are wrong on purpose.
"""

import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
JANUSC = Path(sys.argv[-1]).resolve()
WRITES = "--write" in sys.argv
SEEDS = {path.read_text() for path in (ROOT / "tests/language/seed").glob("*.jan")}
FENCE = re.compile(r"^```janus ?([^\n]*)\n(.*?)^```$", re.M | re.S)
SEPARATOR = "// The next block begins here.\n"
problems = []


def janusc(place, *arguments):
    result = subprocess.run([JANUSC, *arguments], capture_output=True, text=True)
    if result.returncode != 0:
        problems.append(f"{place}:\n{result.stdout}{result.stderr}")


def fix_texts(place, texts):
    """Takes the files of a program by their names, and returns their texts after the rewrite."""
    with tempfile.TemporaryDirectory() as folder:
        paths = [Path(folder, name) for name in texts]
        for path in paths:
            path.write_text(texts[path.name])
        if WRITES:
            janusc(place, "fix", "-Werror", *paths)
        else:
            janusc(place, "check", "-WW0060", "-Werror", *paths)
        return [path.read_text() for path in paths]


def update(path, text):
    if text != path.read_text():
        path.write_text(text)


def fix_page(page):
    text = page.read_text()
    if "\n```zig\n" in text:
        return  # Its blocks need Zig. fences.sh checks them for old forms too.
    programs = []  # Each is a block with the blocks that continue it.
    for block in FENCE.finditer(text):
        if block[1] == "more":
            programs[-1].append(block)
        else:
            programs.append([block])
    for blocks in reversed(programs):
        if blocks[0][1] == "wrong" or blocks[0][2] in SEEDS:
            continue
        line = text.count("\n", 0, blocks[0].start()) + 1
        source = SEPARATOR.join(block[2] for block in blocks)
        [fixed] = fix_texts(f"{page}:{line}", {"example.jan": source})
        for block, code in reversed(list(zip(blocks, fixed.split(SEPARATOR), strict=True))):
            text = text[: block.start(2)] + code + text[block.end(2) :]
    update(page, text)


for page in [ROOT / "README.md", *ROOT.glob("docs/**/*.md"), *ROOT.glob("examples/**/*.md")]:
    # The blocks of the tutorial import each other. fences.sh checks them for old forms too.
    if page.parent.name not in ("decisions", "tutorial"):
        fix_page(page)
for template in ROOT.glob("templates/project/*/src"):
    files = sorted(template.glob("*.jan.in"), reverse=True)
    for file, code in zip(files, fix_texts(template, {f.stem: f.read_text() for f in files})):
        update(file, code)
for command in ["fix", "-Werror"], ["fmt"]:
    janusc("examples", *command, *([] if WRITES else ["--check"]), ROOT / "examples")
sys.exit("\n".join(problems) or None)
