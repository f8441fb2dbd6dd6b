"""Measures a store with several connections: beside an older build, and on Citus.

Usage: ./dev bench scale_out [OLDER_BUILD] [ROUNDS]
The programs take turns on the same servers, and each figure is the median of the rounds.
"""

import os
import statistics
import sys
from pathlib import Path

from citus import MISSING, Citus, Schema, find_citus
from postgresql import Server
from processes import Process, run, wait_until

OLDER = next((word for word in sys.argv[1:] if not word.isdigit()), None)
ROUNDS = next((int(word) for word in sys.argv[1:] if word.isdigit()), 5)
SECONDS = 2
CALLERS = 4000


class Writers(Process):
    """A node that has created its grains and opened its connections."""

    def __init__(self, program, url, callers):
        log = f"{len(list(Path().glob('*.log')))}.log"
        super().__init__([f"./{program}", "--store", url, "--", callers], log, reads_input=True)
        self.write()
        self.write()

    def write(self):
        """Returns the number of writes in one round, and its seconds."""
        results = lambda: self.logged(r"^wrote (\d+) in (\d+)")
        count = len(results())
        self.send(SECONDS)
        wait_until(lambda: len(results()) > count, "the round has ended")
        return int(results()[-1][0]), int(results()[-1][1]) / 1e9


def cpu_seconds(servers):
    pids = [server.process.pid for server in servers]
    pids += [child for pid in pids for child in run("pgrep", "-P", pid).split()]
    fields = (Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split() for pid in pids)
    return sum(int(ticks) for each in fields for ticks in each[11:15]) / os.sysconf("SC_CLK_TCK")


def compare(title, measures):
    """Prints the median of two measures, and the median of their ratios."""
    rounds = [[measure() for measure in measures.values()] for _ in range(ROUNDS)]
    medians = [statistics.median(column) for column in zip(*rounds)]
    ratios = [second / first for first, second in rounds]
    figures = ", ".join(f"{name} {median:.1f}" for name, median in zip(measures, medians))
    spread = f"{min(ratios):.2f} to {max(ratios):.2f}"
    print(f"{title}: {figures}; ratio {statistics.median(ratios):.2f} ({spread})")


def compare_builds(server, callers, delay_ms):
    nodes = {}
    for program in "older", "newer":
        name = f"{program}_{callers}_{delay_ms}"
        server.sql(f"CREATE DATABASE {name}")
        server.sql(f"ALTER DATABASE {name} SET commit_delay = {delay_ms * 1000}")
        server.sql(f"ALTER DATABASE {name} SET commit_siblings = 0")
        nodes[program] = Writers(program, server.url(name), callers)

    def rate(node):
        writes, seconds = node.write()
        return writes / seconds

    title = f"writes per second, {callers} callers, commits delayed by {delay_ms} ms"
    compare(title, {program: lambda node=node: rate(node) for program, node in nodes.items()})
    for node in nodes.values():
        node.kill()


def cost(node, servers):
    before = cpu_seconds(servers)
    writes, _ = node.write()
    return (cpu_seconds(servers) - before) * 1e6 / writes


def measure_citus():
    citus = Citus(1)
    for count in 2, 3, 4:
        citus.add_worker()
        schema = Schema(citus)
        node = Writers("newer", schema.url(), CALLERS)
        if count == 3:
            plain = Server("plain", programs=find_citus()).create().start()
            alone = Writers("newer", plain.url(), CALLERS)
            measures = {
                "PostgreSQL": lambda: cost(alone, [plain]),
                "Citus": lambda: cost(node, [citus.coordinator, *citus.workers]),
            }
            # Batches are full only while requests queue up, which slow commits ensure.
            for delay_ms in 100, 0:
                for server in plain, *citus.workers:
                    server.sql(f"ALTER SYSTEM SET commit_delay = {delay_ms * 1000}")
                    server.sql("ALTER SYSTEM SET commit_siblings = 0")
                    server.sql("SELECT pg_reload_conf()")
                title = f"server CPU microseconds for a write, commits delayed by {delay_ms} ms"
                compare(title, measures)
            alone.kill()
        node.kill()
        updates = (
            "SET citus.override_table_visibility = off; SELECT coalesce(sum(n_tup_upd), 0) FROM"
            f" pg_stat_user_tables WHERE schemaname = '{schema.name}' AND relname ~ '^janus_grains'"
        )
        sessions = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'janus'"
        wait_until(lambda: all(w.sql(sessions) == "0" for w in citus.workers), "the node is gone")
        writes = [int(worker.sql(updates)) for worker in citus.workers]
        shares = " ".join(f"{100 * each * count / sum(writes):.0f} %" for each in writes)
        on_coordinator = citus.coordinator.sql(updates)
        print(f"{count} workers: {shares} of an equal share; {on_coordinator} on the coordinator")


source = Path(__file__).with_name("writers.jan")
run("janusc", "build", source, "-o", "newer")
if OLDER:
    run(Path(os.environ["OLDPWD"], OLDER, "bin/janusc"), "build", source, "-o", "older")
    server = Server().create().start()
    for callers, delay_ms in (CALLERS, 100), (CALLERS, 20), (CALLERS, 0), (200, 0), (1, 0):
        compare_builds(server, callers, delay_ms)
    server.kill()
if find_citus():
    measure_citus()
else:
    print("Citus was not measured:", MISSING)
