"""Chooses the programs to build and the tests to run for `./dev test`, and reports the results.

A list, such as tests/long_tests.txt, has one regular expression for a whole test name on each line.
A line that begins with `program ` matches the executables that only those tests need.
A line of the form `in PROGRAM: NAME` matches only the tests of that executable.
A name has no prefix for its build. tests/ci_builds.txt puts the names of builds before such lines.
"""

import argparse
import json
import os
import re
import subprocess
import sys
import time
from collections import Counter, defaultdict
from pathlib import Path
from xml.etree import ElementTree

STARTED_TEST = re.compile(r" +Start +\d+: ")
FINISHED_TEST = re.compile(r" *(\d+)/(\d+) Test +#\d+: .*( Passed|\*Skipped) +[\d.]+ sec$")
TEST_NAME = re.compile(r"(?:(address|gcc)/)?(.*)", re.DOTALL)  # the build `dev` has no prefix
PROGRESS_INTERVAL = 30  # seconds between two lines of progress, unless the output is a terminal


def read_list(file):
    lines = Path(file).read_text().splitlines()
    return [line for line in lines if line and not line.startswith("#")]


class NameList:
    """The names that any of the given lists matches."""

    def __init__(self, files):
        self.patterns = [re.compile(line) for file in files for line in read_list(file)]

    def __contains__(self, name):
        return any(pattern.fullmatch(name) for pattern in self.patterns)


class BuildRules:
    """Chooses the builds in which CI runs a test or builds a program. The default is `dev`."""

    def __init__(self, file):
        rules = [line.split(maxsplit=1) for line in (read_list(file) if file else [])]
        self.rules = [(builds.split("+"), re.compile(pattern)) for builds, pattern in rules]

    def builds_for(self, *names):
        matches = (builds for builds, pattern in self.rules if any(map(pattern.fullmatch, names)))
        return next(matches, ["dev"])


def output_of(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def print_targets(options):
    excluded, rules = NameList(options.without), BuildRules(options.builds)
    targets = output_of("ninja", "-C", options.folder, "-t", "targets", "all")
    for name in re.findall(r"^bin/([^:/]+): ", targets, re.MULTILINE):
        program = f"program {name}"
        if program not in excluded and options.folder.name in rules.builds_for(program):
            print("janus_installed" if name == "janusc" else f"bin/{name}")
    return 0


def print_for_cmake(names):
    print(";".join(name.replace(";", "\\;") for name in names), end="")
    return 0


def print_excluded_programs(options):
    excluded = NameList(options.without)
    return print_for_cmake(name for name in options.programs if f"program {name}" in excluded)


def print_excluded_tests(options):
    os.environ["JANUS_LISTS_TESTS"] = "1"  # Otherwise CTest would call this script again.
    return print_for_cmake(choose_tests(options)[1])


def choose_tests(options):
    """Returns the numbers of the tests to run, and the names of those that a list excludes."""
    excluded, rules = NameList(options.without), BuildRules(options.builds)
    done = {name for report in options.after for name, _ in read_report(report)}
    listing = output_of("ctest", "--test-dir", options.folder, "--show-only=json-v1")
    builds, wanted, left_out = set(), {}, set()
    copies = defaultdict(dict)  # for each name, the number and the full name in each build
    for number, test in enumerate(json.loads(listing)["tests"], start=1):
        build, name = TEST_NAME.fullmatch(test["name"]).groups("dev")
        forms = name, f"in {Path(test.get('command', [''])[0]).name}: {name}"
        builds.add(build)
        # Catch2 registers one placeholder for the tests of a program that was not built.
        if program := re.match(r"(.*)_NOT_BUILT", name):
            if f"program {program[1]}" in excluded:
                left_out.add(name)
        elif any(form in excluded for form in forms):
            left_out.add(name)
        else:
            copies[name][build] = number, test["name"]
            wanted[name] = rules.builds_for(*forms)
    chosen = []
    for name, found in copies.items():
        chosen += [found[build] for build in wanted[name] if build in found]
        # A test that its builds lack, such as one for a planted bug, must still run somewhere.
        if builds.issuperset(wanted[name]) and found.keys().isdisjoint(wanted[name]):
            chosen.append(min(found.values()))
    return [str(number) for number, name in sorted(chosen) if name not in done], sorted(left_out)


def read_report(file):
    """Returns the name and the XML element of each test in a JUnit report, if the file exists."""
    cases = ElementTree.parse(file).iter("testcase") if file.exists() else []
    return [(case.get("name"), case) for case in cases]


def reason_for_skip(case):
    """Returns why a test has skipped all or a part of its checks, or None if it has not."""
    if case.get("status") == "fail":
        return None
    if reason := re.search(r"^ *skipped: (.*)", case.findtext("system-out", ""), re.MULTILINE):
        return reason[1]
    return None if case.get("status") == "run" else "no reason was given"


def count_by_folder(names):
    folders = Counter(re.split("[/:]|_NOT_BUILT", name)[0] for name in names)
    return ", ".join(f"{folder} {count}" for folder, count in folders.most_common())


def report_skips(results, allowed_list):
    """Prints the tests that skipped themselves. Returns false if one of them was not allowed to."""
    reasons = {name: reason for name, case in results if (reason := reason_for_skip(case))}
    names_by_reason = defaultdict(list)
    for name, reason in reasons.items():
        names_by_reason[reason].append(name)
    for reason, names in names_by_reason.items():
        print(f"Skipped ({reason}): {names[0] if len(names) == 1 else count_by_folder(names)}")
    if not allowed_list:
        return True
    allowed = NameList([allowed_list])
    unexpected = [name for name in reasons if name not in allowed]
    for name in unexpected:
        print(f"error: '{name}' was skipped ({reasons[name]}), but is not in {allowed_list}")
    return not unexpected


def run_with_progress(command, log_file):
    """Runs CTest, and replaces its two lines for each test that has not failed by a count."""
    start = last_report = time.monotonic()
    is_terminal = sys.stdout.isatty()
    erase = "\r\033[K" if is_terminal else ""
    ctest = subprocess.Popen(command, stdout=subprocess.PIPE, text=True, errors="replace")
    with open(log_file, "w") as log:
        for line in ctest.stdout:
            log.write(line)
            if finished := FINISHED_TEST.match(line):
                now = time.monotonic()
                if is_terminal or now >= last_report + PROGRESS_INTERVAL:
                    last_report = now
                    print(f"{erase}dev: {finished[1]} of {finished[2]} tests, {now - start:.0f} s",
                          end="" if is_terminal else "\n", flush=True)
            elif not STARTED_TEST.match(line):
                print(erase + line, end="", flush=True)
    return ctest.wait()


def run_tests(options):
    report = options.folder.resolve() / "report.xml"
    report.unlink(missing_ok=True)
    command = ["ctest", "--test-dir", options.folder, "--output-on-failure", "--no-tests=error",
               "--no-label-summary", "--output-junit", report,
               "--test-output-size-passed", "65536", *options.ctest]
    left_out = []
    if options.without:
        # CTest's own regular expressions are too limited for the lists, so tests go by number.
        numbers, left_out = choose_tests(options)
        command += ["--tests-information", ",".join(["0,0,1", *numbers])]
    status = run_with_progress(command, options.folder / "ctest.log")
    results = read_report(report)
    print("\nThe slowest tests:")
    for name, case in sorted(results, key=lambda result: -float(result[1].get("time")))[:5]:
        print(f"{float(case.get('time')):7.1f} s  {name}")
    print()
    if left_out:
        print(f"Skipped to save time: {count_by_folder(left_out)} ({len(left_out)} in all)")
    if len(left_out) > options.max_left_out:
        print(f"error: at most {options.max_left_out} tests may be left out")
        status = 1
    return 0 if report_skips(results, options.allowed_skips) and status == 0 else 1


def main():
    actions = {"targets": print_targets, "run": run_tests,
               "excluded-programs": print_excluded_programs, "excluded-tests": print_excluded_tests}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("action", choices=actions)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--without", action="append", default=[], help="a list to leave out")
    parser.add_argument("--builds", help="with --without, the rules that choose a test's builds")
    parser.add_argument("--max-left-out", type=int, default=sys.maxsize,
                        help="fail if the lists leave out more tests")
    parser.add_argument("--programs", nargs="*", help="the candidates for excluded-programs")
    parser.add_argument("--after", action="append", default=[], type=Path,
                        help="with --without, also leave out the tests in this earlier report")
    parser.add_argument("--allowed-skips", help="fail if a test outside this list skips itself")
    parser.add_argument("--ctest", nargs=argparse.REMAINDER, default=[], help="CTest's arguments")
    options = parser.parse_args()
    return actions[options.action](options)


if __name__ == "__main__":
    sys.exit(main())
