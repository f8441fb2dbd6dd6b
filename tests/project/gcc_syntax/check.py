"""check.py COMPILE_COMMANDS FOLDER: checks the translation units of a folder with g++."""

import json
import shlex
import subprocess
import sys
from pathlib import Path

database, folder = sys.argv[1:]
with_gcc = Path(__file__).parents[2] / "harness/with_gcc.sh"
statuses = []
for unit in json.loads(Path(database).read_text()):
    words = shlex.split(unit["command"])
    at = words.index("-o")
    output = Path(unit["directory"], words[at + 1])
    if output.suffix == ".o" and Path(database).with_name(folder) in output.parents:
        del words[at:at + 2]
        command = ["bash", with_gcc, *words, "-fsyntax-only", "-DNDEBUG", "-g0"]
        statuses.append(subprocess.run(command, cwd=unit["directory"]).returncode)
print(f"g++ accepts {statuses.count(0)} of {len(statuses)} translation units")
sys.exit(0 if statuses and not any(statuses) else 1)
