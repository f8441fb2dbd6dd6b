#!/usr/bin/env python3
"""Fails if the atomic operations of the runtime are not those that the litmus tests were run for.

A litmus test is a hand-written model. Its lines `Source: FILE FUNCTION...` name the functions that
it models, and atomics.txt records their atomic operations. This check needs no herd7.
"""
import difflib
import re
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
RUNTIME = HERE.parents[2] / "runtime-lib"
FILES = [*RUNTIME.glob("actors/**/*.?pp"), *RUNTIME.glob("values/**/*.?pp")]
TESTS = sorted(HERE.glob("*.litmus"))
RECORD = HERE / "atomics.txt"
ATOMIC = (r"\w*(?:\.|->)(?:load|store|exchange|compare_exchange_\w+|fetch_\w+)"
          r"|atomic_\w+_fence|barrier_with|asm volatile")


def body_of(file, function):
    """Returns the bodies of all functions of that name in the file, without comments."""
    text = re.sub(r"//.*", "", "".join(path.read_text() for path in FILES if path.match(file)))
    bodies = ""
    for head in re.finditer(rf"\b{function}\((?:[^()]|\([^()]*\))*\)[\s\w]*\{{", text):
        end, depth = head.end(), 1
        while depth > 0:
            depth += {"{": 1, "}": -1}.get(text[end], 0)
            end += 1
        bodies += text[head.end():end]
    return bodies


def describe():
    """Lists the atomic operations of the modelled functions, and the calls among them."""
    lines = re.findall(r"^Source: (\S+) (.*)", "".join(test.read_text() for test in TESTS), re.M)
    functions = sorted({(file, name) for file, names in lines for name in names.split()})
    calls = "|".join(rf"\b{name}" for _, name in functions)
    text = "# Written by `run.py --record`."
    for file, name in functions:
        found = re.findall(rf"({ATOMIC}|{calls})\(|memory_order_(\w+)", body_of(file, name))
        if not found:
            sys.exit(f"a litmus test names {name} in {file}, which has no atomic operation")
        text += f"\n{file} {name}"
        text += "".join(f"\n    {call}" if call else f" {order}" for call, order in found)
    return text + "\n"


if __name__ == "__main__":
    changes = list(difflib.unified_diff(RECORD.read_text().splitlines(), describe().splitlines(),
                                        RECORD.name, RUNTIME.name, n=8, lineterm=""))
    if changes:
        print("\n".join(changes))
        sys.exit("Update the litmus tests that name these functions, then run `run.py --record`.")
