"""Runs clang-tidy on some files, with flags that it derives from compile_commands.json."""

import json
import os
import re
import shlex
import subprocess
import tempfile
from collections import defaultdict
from pathlib import Path

PROGRAM = "clang-tidy-22"
CONFIGURATION = Path(__file__).resolve().with_name("clang-tidy.yml")
DIAGNOSTIC = re.compile(r"^(?=\S.*:\d+:\d+: (?:warning|error): )", re.MULTILINE)
COMPILE_ERROR = ("{} cannot be compiled. Build the tests, so that the generated headers exist. If "
                 "only another project can compile a file, add it to tests/project/lint/exempt.txt")


def read_units(build):
    """Maps each source of the project to its translation unit and the flags of that unit."""
    units = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        # Precompiled headers are left out, because they may be outdated or made by g++.
        words = shlex.split(entry["command"].replace(" -isystem ", " -isystem"))
        flags = [word for word in words if word.startswith(("-D", "-I", "-isystem", "-std="))]
        unit = Path(entry["file"])
        sources = [unit]
        if unit.parent.name == "Unity":
            sources = re.findall(r'#include "(.*)"', unit.read_text())
        for source in (Path(source).resolve() for source in sources):
            if build not in source.parents and source.exists():
                units[source] = unit, flags
    return units


def nearest_source(file, units):
    """Prefers the closest folder, then a source that names the file, then the most flags."""
    depths = {source: len(Path(os.path.commonpath([file, source])).parts) for source in units}
    max_depth = max(depths.values())
    return max((source for source in units if depths[source] == max_depth),
               key=lambda source: (file.name in source.read_text(), len(units[source][1])))


def make_batches(files, units):
    """Groups the files as the build does, because most of the time goes into their includes.

    A header joins the unit of the nearest source. A source that the build does not compile, such
    as a benchmark, is checked alone with the flags of the nearest source.
    """
    all_includes = sorted({flag for _, flags in units.values() for flag in flags
                           if flag.startswith("-I")})
    batches = defaultdict(list)
    for file in files:
        unit, flags = units.get(file) or units[nearest_source(file, units)]
        if file.suffix == ".cpp" and file not in units:
            unit = file
        batches[unit, (*flags, *all_includes)].append(file)
    return [(batch, flags) for (_, flags), batch in batches.items()]


def check_batch(batch, flags):
    """Returns the findings in the files of the batch, and any errors of the compiler."""
    # The static analyzer enters included sources only if the main file has this prefix.
    with tempfile.NamedTemporaryFile("w", prefix="UnifiedSource", suffix=".cpp") as unit:
        unit.writelines(f'#include "{file}"\n' for file in batch)
        unit.flush()
        names = "|".join(re.escape(file.name) for file in batch)
        result = subprocess.run([PROGRAM, f"--config-file={CONFIGURATION}", "--quiet",
                                 f"--header-filter=/({names})$", unit.name, "--", *flags],
                                capture_output=True, text=True, errors="replace")
    if result.returncode != 0:
        return result.stdout + result.stderr + COMPILE_ERROR.format(" or ".join(map(str, batch)))
    # clang-tidy also reports a finding in an old header if one of its notes is in a new file.
    return "".join(finding for finding in DIAGNOSTIC.split(result.stdout)
                   if Path(finding.split(":")[0]).resolve() in batch)


def check(names, build):
    """Prints the findings, and returns true if there are none."""
    is_clean = True
    for batch, flags in make_batches([Path(name).resolve() for name in names], read_units(build)):
        if findings := check_batch(batch, flags):
            print(findings, flush=True)
            is_clean = False
    return is_clean
