"""Tables meet many kills, partitions, a failover, dumps and the erasure of their grains."""

import itertools
import random
from time import sleep

from processes import wait_until
from table_workload import TableWorkload

from . import scenario
from .failovers import fail_over
from .transactions import PARTITIONS

KILLS_PER_PARTITION = 12


def hit_calls(workload):
    workload.await_progress()
    workload.burst()
    sleep(random.uniform(0.005, 0.03))


def kill_and_partition(lab, workload, numbers, partitions):
    for number in numbers:
        node, *others = random.sample("abc", 3)
        for grain in random.sample(workload.grains, 2):  # so that the victim has grains
            lab.call(node, f"/migrate/{grain}/{node}")
        if number % KILLS_PER_PARTITION == 0:
            seconds, begin = next(partitions)
            hit_calls(workload)
            begin(lab, node, others)
            sleep(seconds)
            lab.process(node).resume()
            lab.heal()
            lab.await_ready(*"abc")
        hit_calls(workload)
        lab.kill(node)
        lab.start(node)


def erase_all(lab, workload, sql):
    def count(table):
        return int(sql("SELECT count(*) FROM " + table))

    entries = count("janus_entries")
    lab.expect(entries > 0, "the store has no entries before the erasure")
    for grain in workload.grains:
        lab.call_any_node("/erase/" + grain)
    # The purge must not depend on what the erasing node remembers.
    lab.kill(*"abc")
    lab.start(*"abc")
    wait_until(lambda: count("janus_entries") == count("janus_tables") == 0, "no entry is left")
    for grain in workload.grains:
        contents = lab.call_any_node("/contents/" + grain)
        lab.expect(contents == "0;;;", f"{grain} has this after its erasure: {contents}")
    print(f"  none of {entries} entries is left after the erasure")


def check_tables(lab, lose_server, new_store, sql):
    """Runs the scenario on any database. `sql` runs a statement in the store after the failover."""
    workload = TableWorkload(lab)
    partitions = itertools.cycle(PARTITIONS)
    kill_and_partition(lab, workload, range(lab.kills // 2), partitions)
    workload.dump()
    hit_calls(workload)
    lose_server()
    kill_and_partition(lab, workload, range(lab.kills // 2, lab.kills), partitions)
    workload.dump()
    print(f"  {lab.kills} kills")
    violations = workload.finish(new_store)
    lab.expect(not violations, "\n    ".join(violations[:10]))
    erase_all(lab, workload, sql)


@scenario(
    program="faults_tables",
    kinds=("append", "enlist"),
    standby="synchronous",
    starts_workload=False,
)
def tables(lab):
    """Tables and their dumps match the history after kills (see --kills), cuts and a failover."""
    survivor = lab.database.servers["standby"]
    numbers = itertools.count()

    def new_store():
        name = f"copy{next(numbers)}"
        survivor.sql("CREATE DATABASE " + name)
        return survivor.url(name)

    check_tables(lab, lambda: fail_over(lab), new_store, survivor.sql)
