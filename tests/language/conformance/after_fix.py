"""after_fix.py JANUSC TOOLCHAIN.txt [PAGE...]: runs `janusc fix` on a copy of these programs.

Each program must keep its output, and a second run must change nothing. A program whose generated
C++ stays the same needs no run, so only the others are compiled, in one batch.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
HARNESS = HERE.parents[1] / "harness"
JANUSC, TOOLCHAIN = (Path(word).resolve() for word in sys.argv[1:3])
PAGES = sys.argv[3:] or sorted(path.name for path in HERE.iterdir() if path.is_dir())
failures = []


def run(*command, cwd=None):
    result = subprocess.run(command, cwd=cwd, capture_output=True, text=True, errors="replace")
    if result.returncode != 0:
        failures.append(f"{' '.join(map(str, command))}\n{result.stdout}{result.stderr}")
    return result.stdout


def fix(*operands):
    """Returns whether a file has changed."""
    has_changed = run(JANUSC, "fix", *operands) != ""
    if has_changed:
        run(JANUSC, "fix", "--check", *operands)
    return has_changed


def translate(file, sources, folder):
    """Writes the C++ of a program into the folder, and returns it without line numbers."""
    run(JANUSC, "compile", file, "--no-main", "--module-root", ".",
        "--out-dir", Path(folder).resolve(), cwd=sources)
    text = "".join(path.read_text() for path in sorted(Path(folder).glob(f"{file}.?pp")))
    return re.sub(r"(?m)^#line .*\n", "", text)


def run_batch(files):
    names = [file.removesuffix(".jan") for file in files]
    choices = "".join(
        f'{{"{name}", [](int count, char** words) {{ return janus::run_program('
        f'count, words, "{name}", &{name.replace("/", "::")}::main_); }}}},\n' for name in names)
    inclusions = "".join(f'#include "{file}.cpp"\n' for file in files)
    text = (HARNESS / "batch.cpp.in").read_text()
    text = text.replace("@inclusions@", inclusions).replace("@choices@", choices)
    Path("batch.cpp").write_text(text)
    command = []
    for line in TOOLCHAIN.read_text().splitlines():
        key, _, value = line.partition(" ")
        command += {"compiler": [value, "-w", "-Iafter", "batch.cpp", "-o", "batch"],
                    "include": ["-I", value], "flag": [value], "link": [value],
                    "embed": [value]}.get(key, [])
    run(*command)
    for name, file in zip(names, files):
        run("bash", HARNESS / "run_program.sh", "--program", "./batch", name, file)


def check_folder(folder):
    """Checks a program of several files, which cannot be part of the batch."""
    main = folder / "main.jan"
    files = [main, *sorted(set(folder.rglob("*.jan")) - {main})]
    if fix(*files) and run(JANUSC, "emit", "--no-line", *files) != run(
            JANUSC, "emit", "--no-line", *files, cwd=HERE):
        named = files if "sibling" in folder.name else [main]
        run("bash", HARNESS / "run_program.sh", JANUSC, *named)


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    os.environ["JANUS_STORE"] = "memory"
    count, batch = 0, []
    for page in PAGES:
        shutil.copytree(HERE / page, page, ignore=shutil.ignore_patterns("bad_*"))
        singles = sorted(map(str, Path(page).glob("*.jan")))
        batch += [file for file in singles if fix(file)
                  and translate(file, HERE, "before") != translate(file, ".", "after")]
        mains = sorted(Path(page).glob("*/main.jan"))
        for path in mains:
            check_folder(path.parent)
        count += len(singles) + len(mains)
    run_batch(batch)
    print(f"{count} programs, of which {len(batch)} have run in the batch")
sys.exit("\n".join(failures) or None)
