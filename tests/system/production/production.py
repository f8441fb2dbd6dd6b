"""Runs examples/marketplace under load through failures and releases, and audits the result.

The drill runs in a child process with the private namespaces of the fault lab, so it leaves nothing
behind but its results. docs/internals/testing.md has the details.
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

TESTS = Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "harness"), str(TESTS / "system/faults")]

import audit
from deployment import LEDGER, Deployment, build_versions
from faults import ISOLATE, missing_requirement
from processes import SKIPPED, Failure, Process, expect, wait_until
from restore import practise_restore
from samples import Sampler
from shoppers import Shoppers
from viewers import Viewer

CHECKOUT_PERIOD = 10  # seconds between the checkouts of one buyer
VIEWER_COUNT = 5
RETENTION = 120  # seconds for which a finished order is kept; a restore must take less

# The row of an expired order stays for up to three purge periods of ten minutes, so the store grows
# for 32 minutes. The samples that are compared begin after 70% of the run.
MIN_MINUTES_TO_LEVEL_OFF = 50


def parse_arguments():
    parser = argparse.ArgumentParser(prog="./dev production", description=__doc__.split("\n")[0])
    parser.add_argument("minutes", nargs="?", type=float, default=60, help="default: 60")
    parser.add_argument("--rate", type=int, default=30, help="checkouts a second (default 30)")
    parser.add_argument("--unoptimised", action="store_true", help="build the example quickly")
    parser.add_argument("--keep", type=Path, required=True, metavar="FOLDER", help="for results")
    parser.add_argument("--programs", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if arguments.minutes < 1 or arguments.rate < 1:
        parser.error("the minutes and the rate must be at least 1")
    return arguments


def schedule(deployment, shoppers):
    """Returns the events, each with the fraction of the duration at which it is due.

    No process is restarted in the last part of the run, because that would hide a leak. An order
    that is at the new step during the rollback is stuck until the second upgrade, as
    docs/guides/workflows.md explains.
    """
    return [
        (0.04, "kill node a", lambda: deployment.kill("a")),
        (0.08, "cut node b off from the other nodes", lambda: deployment.partition("b")),
        (0.12, "kill node c", lambda: deployment.kill("c")),
        (0.16, "fail over to the standby", deployment.fail_over),
        (0.21, "kill node b", lambda: deployment.kill("b")),
        (0.25, "upgrade", lambda: deployment.release("v2")),
        (0.29, "cut node c off from nodes and store", lambda: deployment.partition("c", True)),
        (0.33, "roll back", lambda: deployment.release("v1")),
        (0.37, "kill node a", lambda: deployment.kill("a")),
        (0.41, "upgrade again", lambda: deployment.release("v2")),
        (0.46, "restore a dump elsewhere", lambda: practise_restore(deployment, shoppers)),
        (0.51, "kill node b", lambda: deployment.kill("b")),
        (0.56, "cut node a off from the other nodes", lambda: deployment.partition("a")),
    ]


def drill(arguments):
    """Runs in the isolated child, and raises an exception if the drill fails."""
    print("building two versions of the marketplace")
    build_versions(RETENTION, is_optimised=not arguments.unoptimised)
    deployment = Deployment()
    shoppers = Shoppers(deployment.sites, arguments.rate * CHECKOUT_PERIOD, CHECKOUT_PERIOD)
    try:
        inject_and_audit(arguments, deployment, shoppers)
    except Failure:
        Path("open_orders.log").write_text("\n".join(shoppers.open_orders()) + "\n")
        command = ["janusc", "state", "dump", "--store", deployment.database.url]
        Process(command, "dump.log", stdout="final_dump.log").wait()
        raise


def inject_and_audit(arguments, deployment, shoppers):
    sampler = Sampler(deployment, shoppers)
    viewers = [Viewer(buyer, deployment.sites) for buyer in shoppers.buyers[:VIEWER_COUNT]]
    for each in [sampler, *viewers]:
        shoppers.start_thread(each.run, shoppers.stopping)

    def run_until(fraction):
        while sampler.elapsed() < fraction * arguments.minutes * 60:
            shoppers.check()
            deployment.expect_all_running()
            time.sleep(1)

    events = []
    for fraction, description, action in schedule(deployment, shoppers):
        run_until(fraction)
        events.append((sampler.elapsed(), description))
        print(f"{sampler.elapsed():6.0f} s, {shoppers.finished_count():6} orders: {description}")
        action()
        goal = shoppers.finished_count() + arguments.rate
        wait_until(lambda: shoppers.finished_count() >= goal, "orders finish again")
    updates = [viewer.update_count for viewer in viewers]
    run_until(1)
    wait_until(
        lambda: all(viewer.update_count > count for viewer, count in zip(viewers, updates)),
        "each live view has had an update after the last fault",
    )
    sampler.plot(events)
    shoppers.stop()

    audit.audit(
        shoppers, lambda: audit.query_postgresql(deployment.primary, audit.PRODUCTS), LEDGER
    )
    print(f"the viewers have received {sum(viewer.update_count for viewer in viewers)} updates")
    growth = "; ".join(sampler.growing_columns())
    if arguments.minutes < MIN_MINUTES_TO_LEVEL_OFF:
        print("the run is too short to level off:", growth or "nothing has grown")
    else:
        expect(not growth, growth)
        print("memory, descriptors and the store have levelled off")


def main():
    arguments = parse_arguments()
    sys.stdout.reconfigure(line_buffering=True)
    if arguments.isolated:
        return drill(arguments)
    if reason := missing_requirement():
        print("skipped:", reason)
        return SKIPPED

    path = f"{arguments.programs.absolute()}:{os.environ['PATH']}"
    # Without a timeout, psql would wait for minutes for a machine that has lost its power.
    environment = {**os.environ, "PATH": path, "PGCONNECT_TIMEOUT": "5"}
    command = [*ISOLATE, sys.executable, "-B", Path(__file__).absolute(), *sys.argv[1:]]
    arguments.keep.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="janus-production-") as folder:
        os.chmod(folder, 0o755)  # PostgreSQL runs as another user
        try:
            code = subprocess.run([*command, "--isolated"], cwd=folder, env=environment).returncode
        finally:
            for result in [*Path(folder).glob("*.log"), *Path(folder).glob("samples.*")]:
                shutil.copy(result, arguments.keep)
    print(f"{'FAILED' if code else 'passed'}; the samples and the logs are in {arguments.keep}")
    return 1 if code else 0


if __name__ == "__main__":
    sys.exit(main())
