#!/usr/bin/env python3
"""Checks the litmus tests beside this file: run.py [--record]

Each test runs under RC11, and under the AArch64 model as clang compiles it for three targets.
Retries of a failed LL/SC are not explored. Each comment `// weaken: ORDER` defines a variant, in
which ORDER replaces the first order on that line; `// weaken: remove` deletes the line. No model
may allow the bad outcome of a test, and RC11 must allow it in every variant.

With --record, a successful run also rewrites atomics.txt; see sources.py.

Needs herd7 from herdtools7, and clang-22. $HERD and $CLANG override the commands.
"""
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile

import sources

HERD = shlex.split(os.environ.get("HERD", "herd7"))
CLANG = shlex.split(os.environ.get("CLANG", "clang-22"))
# A default build picks the first or the second kind of instructions at run time.
TARGETS = {"LL/SC": "-march=armv8-a", "LSE": "-march=armv8.1-a", "LDAPR": "-mcpu=neoverse-v1"}
FIRST_RESULT = 14  # r0 ends up in W14, r1 in W15, and so on
SKIPPED = 77


def weakened(test):
    """Yields the line number and the text of each variant."""
    lines = test.split("\n")
    for index, line in enumerate(lines):
        code, _, order = line.partition("// weaken: ")
        if order:
            code = re.sub(r"(?<=memory_order_)\w+", order, code, count=1)
            replacement = [] if order == "remove" else [code]
            yield index + 1, "\n".join(lines[:index] + replacement + lines[index + 1:])


def compile_thread(number, parameters, body, results, flag):
    for r in results:
        body += f'register int out{r} asm("w{FIRST_RESULT + int(r)}") = r{r};'
    operands = ", ".join(f'"r"(out{r})' for r in results)
    body += f'asm volatile("" :: {operands});'
    source = f"#include <stdatomic.h>\nvoid f({parameters}) {{{body}}}"
    assembly = subprocess.check_output(
        CLANG + ["--target=aarch64-linux-gnu", flag, "-mno-outline-atomics", "-ffreestanding",
                 "-O2", "-S", "-xc", "-o-", "-"], input=source, text=True)
    code = []
    for line in assembly.replace(".LBB0_", f"L{number}x").splitlines():
        line = " ".join(line.partition("//")[0].upper().split())
        if line and line[0] != "." and line not in ("F:", "CLREX"):  # CLREX orders nothing
            code.append(f"B END{number}" if line == "RET" else line)
    return code + [f"END{number}:"]


def to_aarch64(test, flag):
    initial = re.search(r"^\{(.*)\}", test, re.M)[1]
    condition = re.search(r"^exists.*", test, re.M)[0]
    columns = []
    for number, parameters, body in re.findall(r"^P(\d)\((.*?)\) \{(.*?)^\}", test, re.M | re.S):
        for index, name in enumerate(re.findall(r"\* (\w+)", parameters)):
            initial += f" {number}:X{index}={name};"
        results = sorted(set(re.findall(number + r":r(\d)", condition)))
        columns.append([f"P{number}"] + compile_thread(number, parameters, body, results, flag))
    rows = [" | ".join(column[i] if i < len(column) else "" for column in columns) + " ;"
            for i in range(max(map(len, columns)))]
    condition = re.sub(r":r(\d)", lambda r: f":X{FIRST_RESULT + int(r[1])}", condition)
    return "\n".join(["AArch64 test", "{" + initial + "}", *rows, condition, ""])


def can_fail(test, model):
    with tempfile.NamedTemporaryFile("w", suffix=".litmus") as file:
        file.write(test)
        file.flush()
        run = subprocess.run(HERD + ["-model", model, "-unroll", "0", file.name],
                             capture_output=True, text=True)
    counts = re.search(r"^Observation \S+ \w+ (\d+) (\d+)", run.stdout, re.M)
    if not counts or counts[2] == "0":
        sys.exit(f"herd7 found no good execution of\n{test}{run.stdout}{run.stderr}")
    return counts[1] != "0" or "Undef" in run.stdout


def show(name, cells):
    print((f"{name:46}" + "".join(f"{cell:7}" for cell in cells)).rstrip(), flush=True)


def explore(name, test):
    """Returns for each model whether it allows the bad outcome. RC11 comes first."""
    test = re.sub(r"//.*", "", test)
    allowed = [can_fail(test, "rc11.cat")]
    allowed += [can_fail(to_aarch64(test, flag), "aarch64.cat") for flag in TARGETS.values()]
    show(name, ["fails" if one else "sound" for one in allowed])
    return allowed


def main():
    for command in HERD, CLANG:
        if not shutil.which(command[0]):
            print(f"skipped: {command[0]} is not installed")
            return SKIPPED
    is_right = True
    show("", ["RC11", *TARGETS])
    for path in sources.TESTS:
        test = path.read_text()
        is_right &= not any(explore(path.stem, test))
        for line, variant in weakened(test):
            is_right &= explore(f"{path.stem}, line {line} weakened", variant)[0]
    if is_right and "--record" in sys.argv:
        sources.RECORD.write_text(sources.describe())
    return 0 if is_right else 1


if __name__ == "__main__":
    sys.exit(main())
