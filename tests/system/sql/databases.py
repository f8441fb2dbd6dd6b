"""Runs the tests of databases.jan on SQLite, in the simulator and on PostgreSQL."""

import shutil
import sys
from pathlib import Path

from postgresql import Server
from processes import Process, expect, expect_equal, expect_output

TEST = ["janusc", "test", Path(__file__).with_suffix(".jan"), "--filter"]


def check(group, database, *options):
    # With one worker, a statement that blocked its thread would stop the whole test.
    variables = {"DATABASE": database, "JANUS_WORKERS": "1"}
    report = expect_output(" passed, 0 failed", *TEST, f"{group}:", *options, env=variables)
    expect("hunter2" not in report, report)


def check_views_everywhere():
    test = ["janusc", "test", shutil.copy(Path(__file__).with_name("views.jan"), ".")]
    Path("old").mkdir()
    shutil.copy("views.jan", "old")
    expect_output(" passed, 0 failed", *test, "--store", "views.db")
    expect_output(" passed, 0 failed", *test)
    faults = ["--sim", "--nodes", 3, "--faults", "all,no-failover", "--seeds", 10, "--time", "1h"]
    expect_output(expect_output("10 seeds passed", *test, *faults).strip(), *test, *faults)
    expect_output("the upgrade and the rollback passed", *test, "--upgrade-from", "old")


for group in "any", "real", "sqlite", "stand-in":
    check(group, "shop.db")
check("views", "store.db", "--store", "store.db")
check("views", "store.db")
if "long" in sys.argv:
    check_views_everywhere()
    check("log", "log.db", "--store", "log.db")
    check("any", "memory", "--sim", "--seeds", 2)
for group in "stand-in", "simulated":
    check(group, "never.db", "--sim", "--nodes", 3, "--seeds", 3)
expect(not Path("never.db").exists(), "a simulation has created a file")

server = Server().create()
with open(server.data / "postgresql.conf", "a") as settings:
    # Only a transaction that asks for it waits for the standby, which does not exist.
    settings.write("synchronous_standby_names = 'absent'\nsynchronous_commit = local\n")
    settings.write("DateStyle = 'German'\nTimeZone = 'Asia/Kolkata'\nbytea_output = escape\n")
url = server.start().url() + "&password=hunter2"
check("views", url, "--store", url)
for group in "any", "real", "postgresql":
    check(group, url)

program = Process([*TEST, "outage:"], "outage.log", env={"DATABASE": url}, reads_input=True)
for step in "freeze", "resume", "kill", "start":
    program.await_log(f"please {step}")
    getattr(server if step == "start" else server.process, step)()
    program.send("done")
program.expect_exit()
expect_equal(server.sql("SELECT id FROM items"), "2")
