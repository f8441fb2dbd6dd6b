"""lint.py ROOT BUILD TOOL [RELEASE]: runs one linter on the files that release 0.2.0 did not have.

TOOL is clang-tidy, flake8, mypy or shellcheck. BUILD is a folder with compile_commands.json.
RELEASE replaces the commit of release 0.2.0. A file that was moved stays old, and a copy is new.
"""

import os
import re
import shutil
import subprocess
import sys
from fnmatch import fnmatch
from pathlib import Path

import clang_tidy
from new_files import has_history, new_files

RELEASE_0_2_0 = "fae95092a"
HERE = Path(__file__).resolve().parent
SKIPPED = 77  # the exit code that CTest counts as a skip


def interpreter(name):
    """Returns the program in a file's shebang line without its version, or None."""
    with open(name, errors="replace") as file:
        found = re.match(r"#! *\S*/(?:env +(?:-S +)?)?([a-z]+)", file.readline())
    return found and found[1]


def is_cpp(name):
    return name.endswith((".cpp", ".hpp"))


def is_python(name):
    return name.endswith(".py") or interpreter(name) == "python"


def is_python_outside_tests(name):
    return is_python(name) and not name.startswith("tests/")


def is_script(name):
    return name.endswith((".sh", ".bash")) or interpreter(name) in ("sh", "bash", "dash")


def succeeds(*command):
    return subprocess.run(command).returncode == 0


def flake8(names, _):
    return succeeds("flake8", "--isolated", "--max-line-length=100", *names)


def mypy(names, build):
    # Each file has its own run, because scripts in different folders may have the same name.
    return all([succeeds("mypy", f"--config-file={HERE}/mypy.ini", f"--cache-dir={build}/mypy",
                         "--strict", "--allow-untyped-calls", name) for name in names])


def shellcheck(names, _):
    # A file without a shebang line is sourced, and shares its variables with another script.
    sourced = ["--shell=bash", "--exclude=SC2034,SC2154"]
    # SC1090 and SC1091 report a computed `source`, SC2016 a `$` in single quotes, and SC2317 a
    # function that is only called indirectly. None of these is a bug.
    command = ["shellcheck", "--norc", "--severity=info", "--exclude=SC1090,SC1091,SC2016,SC2317",
               "--external-sources", "--source-path=SCRIPTDIR", "--format=gcc"]
    return all([succeeds(*command, *([] if interpreter(name) else sourced), name)
                for name in names])


# Each tool has a program, a function that selects its files, and a function that checks them.
TOOLS = {
    "clang-tidy": (clang_tidy.PROGRAM, is_cpp, clang_tidy.check),
    "flake8": ("flake8", is_python, flake8),
    "mypy": ("mypy", is_python_outside_tests, mypy),
    "shellcheck": ("shellcheck", is_script, shellcheck),
}


def main(root, build, tool, release=RELEASE_0_2_0):
    program, selects, check = TOOLS[tool]
    build = Path(build).resolve()
    os.chdir(root)
    for needed in "git", program:
        if not shutil.which(needed):
            print(f"skipped: {needed} is not installed")
            return SKIPPED
    if not has_history(release):
        print(f"skipped: the history back to commit {release} is missing")
        return SKIPPED
    exempt = re.findall(r"^[^#\n].*", (HERE / "exempt.txt").read_text(), re.MULTILINE)
    names = [name for name in new_files(release)
             if selects(name) and not any(fnmatch(name, pattern) for pattern in exempt)]
    print(f"New files for {tool}: {len(names)}", flush=True)
    return 0 if not names or check(names, build) else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) in (4, 5) else __doc__)
