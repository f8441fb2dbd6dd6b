"""The fault lab: injects faults into a cluster of real processes, and checks what clients saw.

Each scenario runs in a child process with private namespaces for the network, mounts and processes,
so it cannot reach the outside and leaves nothing behind. docs/internals/testing.md has the details.
"""

import argparse
import glob
import os
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "harness"))

import history
from lab import Lab
from postgresql import find_programs
from processes import SKIPPED, Failure
from scenarios import SCENARIOS

ISOLATE = ["unshare", "--net", "--ipc", "--pid", "--mount-proc", "--kill-child"]
SCENARIO_TIMEOUT = 600  # seconds
SECONDS_PER_KILL = 5  # are added to the timeout


def parse_arguments():
    parser = argparse.ArgumentParser(prog="./dev faults", description=__doc__.partition("\n")[0])
    parser.add_argument("scenarios", nargs="*", metavar="SCENARIO", help="default: all")
    parser.add_argument("--list", action="store_true", help="describe the scenarios")
    parser.add_argument("--jobs", type=int, default=3, help="scenarios to run at once (default 3)")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="save logs and histories")
    parser.add_argument("--ignore-times", action="store_true", help="accept a slow recovery")
    parser.add_argument("--kills", type=int, default=12, help="for tables, transactions_* (12)")
    parser.add_argument("--programs", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--isolated", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    for name in arguments.scenarios:
        if name not in SCENARIOS:
            parser.error(f"there is no scenario '{name}'; --list shows them")
    if arguments.jobs < 1:
        parser.error("--jobs must be at least 1")
    return arguments


def missing_requirement():
    """Returns why the lab cannot run on this machine, or None."""
    path = os.environ["PATH"] = os.environ["PATH"] + ":/usr/sbin"
    found = {
        "postgresql": find_programs(),
        "pgbouncer": shutil.which("pgbouncer", path=path),
        "iproute2": shutil.which("ip", path=path),
        "nftables": shutil.which("nft", path=path),
        "socat": shutil.which("socat", path=path),
        "libfaketime": glob.glob("/usr/lib/*/faketime/libfaketime.so.1"),
    }
    if missing := [package for package, location in found.items() if not location]:
        return "the fault lab needs these packages: " + " ".join(missing)
    probe = [*ISOLATE, "nft", "add", "table", "ip", "lab"]
    if os.geteuid() != 0 or subprocess.run(probe, capture_output=True).returncode != 0:
        return "the fault lab must run as root, with permission to create network namespaces"
    return None


def run_scenario(scenario, programs, ignores_times, kills):
    """Runs in the isolated child. Prints a report, and returns the problems that were found."""
    lab = Lab(programs, scenario.settings, kills)
    problems = []
    try:
        scenario.inject(lab)
    except Failure as failure:
        problems.append(str(failure))
    for recovery in lab.recoveries:
        print(f"{recovery.seconds:6.1f} s to recover after {recovery.event}")
        if recovery.seconds > recovery.limit and not ignores_times:
            problems.append(f"the recovery took more than {recovery.limit} s: {recovery.event}")
    for figure in lab.figures:
        print("  " + figure.text)
        if not figure.is_acceptable and not ignores_times:
            problems.append("this figure is not acceptable: " + figure.text)
    try:
        problems += lab.finish()
    except Failure as failure:
        problems.append(str(failure))
    if lab.workload:
        print("  " + history.summary(lab.workload.calls))
        Path("history.log").write_text("".join(f"{call}\n" for call in lab.workload.calls))
    if lab.transfers:
        Path("transfers.log").write_text("".join(f"{each}\n" for each in lab.transfers.transfers))
    return problems


def run_isolated(name, arguments):
    """Runs one scenario in a child process, and returns whether it passed, and its report."""
    with tempfile.TemporaryDirectory(prefix="janus-faults-") as folder:
        os.chmod(folder, 0o755)
        command = [*ISOLATE, sys.executable, "-B", Path(__file__).absolute(), "--isolated", name]
        command += ["--programs", arguments.programs.absolute(), "--kills", str(arguments.kills)]
        command += ["--ignore-times"] if arguments.ignore_times else []
        with open(Path(folder, "report.log"), "w+") as report:
            child = subprocess.Popen(command, cwd=folder, stdout=report, stderr=report)
            timeout = SCENARIO_TIMEOUT + SECONDS_PER_KILL * arguments.kills
            try:
                child.wait(timeout)
            except subprocess.TimeoutExpired:
                child.kill()
                print(f"  FAILED: no end after {timeout} s", file=report)
            has_passed = child.wait() == 0
            report.seek(0)
            text = report.read()
        if arguments.keep:
            (arguments.keep / name).mkdir(parents=True, exist_ok=True)
            for log in Path(folder).glob("*.log"):
                shutil.copy(log, arguments.keep / name)
    return has_passed, f"{name}: {'passed' if has_passed else 'FAILED'}\n{text}"


def main():
    arguments = parse_arguments()
    if arguments.list:
        for name, scenario in SCENARIOS.items():
            print(f"{name}\n    {scenario.inject.__doc__}")
        return 0
    if arguments.isolated:
        scenario = SCENARIOS[arguments.isolated]
        problems = run_scenario(
            scenario, arguments.programs, arguments.ignore_times, arguments.kills
        )
        for problem in problems[:10]:
            print("  FAILED:", problem)
        return 1 if problems else 0
    if reason := missing_requirement():
        print("skipped:", reason)
        return SKIPPED

    names = arguments.scenarios or list(SCENARIOS)
    failed = []
    with ThreadPoolExecutor(arguments.jobs) as pool:
        runs = {pool.submit(run_isolated, name, arguments): name for name in names}
        for run in as_completed(runs):
            has_passed, report = run.result()
            print(report, end="", flush=True)
            if not has_passed:
                failed.append(runs[run])
    print(f"{len(names) - len(failed)} of {len(names)} scenarios passed")
    if failed:
        print(f"to see the logs: ./dev faults --keep build/faults {' '.join(failed)}")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
