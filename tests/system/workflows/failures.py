"""Checks what becomes of a workflow when its process ends. Arguments choose among the checks."""

import json
import re
import signal
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

from nodes import request
from processes import expect, expect_equal, expect_output, run, shifted_clock, wait_until
from service import Service

pool = ThreadPoolExecutor(20)


def one_write_per_step():
    service = Service("writes")
    done = r'workflow_events_total\S*event="done"'

    def has_few_writes(name, way):
        earlier = service.metric(done)
        service.get(f"start/{name}/{way}")
        # A `Result` that came between a step and its segment would cost another write.
        wait_until(lambda: service.metric(done) > earlier, f"the workflow '{name}' is done")
        expect_equal(service.get(f"result/{name}"), "ok")
        return service.row(name)["etag"] <= 1 + 5  # `Start` takes one write.

    for way in "effects", "calls":
        expect(any(has_few_writes(f"{way}{n}", way) for n in range(3)), f"too many writes: {way}")
    # The promise holds for a nap that outlasts the commit of its beginning. The naps therefore grow
    # until they are longer than any commit. The name is their length in milliseconds.
    expect(any(has_few_writes(30 * 3**n, "naps") for n in range(6)), "naps take too many writes")


def death_during_effect():
    first = Service("death")
    for way in "once", "twice":
        first.get(f"start/{way}/{way}")
        first.await_log(f"-{way} begins")
    first.crash()
    effect = first.effects()[1]
    Path("twice").touch()
    second = Service("death")
    second.await_log("-twice begins")  # without any message
    expect_equal(second.get("result/twice"), effect)
    expect_equal(second.get("result/once"), "NodeLost")
    expect_equal(second.effects(), [effect])
    second.await_log(r"attempt 1 of 2 at the step 'twice' of .* has failed with NodeLost")
    second.await_log(r'the workflow \S*Flow\("once"\) has failed with NodeLost')


def survivor_of(way, deaths):
    for death in range(deaths):
        service = Service(way)
        if death == 0:
            with suppress(OSError):
                service.get(f"start/it/{way}")
        service.expect_exit(70)
    return Service(way)


def effect_ends_process():
    expect_equal(survivor_of("fatal_effect", 2).get("result/it"), "NodeLost")


def effect_is_quarantined():
    """An innocent effect runs beside the first two of the three attempts that end a process."""
    service = Service("poison")
    service.get("start/it/poison")
    with suppress(OSError):
        service.get("start/innocent/bystander")
    service.expect_exit(70)
    for _ in range(2):
        Service("poison").expect_exit(70)
    service = Service("poison")
    wait_until(lambda: "quarantine" in service.get("stuck"), "a query finds the stuck workflow")
    expect(service.get("result/innocent").startswith("attempt"), "the innocent effect has failed")
    service.drain()
    entry = json.loads(service.state("--json", "quarantine", "ls"))
    service.state("quarantine", "release", entry["id"])
    expect_equal(Service("poison", "fixed").get("result/it"), "ok")


def compensation_ends_process():
    service = survivor_of("fatal_undo", 3)
    pattern = r'workflow_events_total\S*event="stuck"'
    wait_until(lambda: service.metric(pattern) >= 2, "the process survives a try", interval=0.5)


def segment_ends_process():
    service = survivor_of("fatal_code", 3)
    wait_until(lambda: "quarantine" in service.get("stuck"), "a query finds the stuck workflow")
    service.drain()
    entry = json.loads(service.state("--json", "quarantine", "ls"))
    service.state("quarantine", "release", entry["id"])
    expect_equal(Service("fatal_code", "fixed").get("result/it"), "ok")


def condition_ends_process():
    """Only the scan activates the workflow, because it is never due."""
    old = Service("fatal_condition")
    old.get("start/it/fatal_condition")
    old.drain()
    for _ in range(2):
        Service("fatal_condition", "broken").expect_exit(70)
    service = Service("fatal_condition", "broken")
    service.await_log("is quarantined")
    service.drain()
    entry = json.loads(service.state("--json", "quarantine", "ls"))
    service.state("quarantine", "release", entry["id"])
    expect_equal(Service("fatal_condition", "fixed").get("result/it"), "ok")


def begin_drain(service):
    url = service.admin_url() + "/readyz"
    service.signal(signal.SIGTERM)
    wait_until(lambda: request(url)[0] != "200 OK", "the node drains")


def drain():
    service = Service("drain")
    service.get("start/finishes/once")
    effect = service.await_log("the effect (.*) begins")
    begin_drain(service)
    Path("finishes").touch()
    service.expect_exit()
    service = Service("drain", "--drain", "1s")
    expect_equal(service.get("result/finishes"), effect)
    service.get("start/hangs/once")
    service.await_log("begins")
    service.drain()
    service.await_log("effects of workflows are still running")
    expect_equal(Service("drain").get("result/hangs"), "NodeLost")


def cluster():
    a, b = (Service("cluster", "--offers", "storage_nvme", node=name) for name in "ab")
    a.await_up()
    b.await_up()
    a.get("start/caller/calls")  # No node can host the receiver yet.
    result = pool.submit(a.get, "result/caller")
    a.await_log("a caller awaits")
    for node in "babab":
        a.get(f"migrate/caller/{node}")
    expect(not result.done(), "the call has not waited for its receiver")
    Service("cluster", "--offers", "network_infiniband", node="c")
    expect_equal(result.result(), "ok")
    expect_equal(a.state("get", "service.Stock"), "reserved: 5")

    a.get("migrate/drained/b")
    a.get("start/drained/once")
    effect = b.await_log("the effect (.*) begins")
    result = pool.submit(a.get, "result/drained")
    begin_drain(b)
    Path("drained").touch()
    b.expect_exit()
    expect_equal(result.result(), effect)


def changed_condition():
    """More workflows than one page of the scan wait, and none of them gets a message."""
    old = Service("gate")
    old.get("start/g/gate/300")
    wait_until(lambda: old.metric(r'workflow_events_total\S*event="started"') == 300, "all start")
    old.drain()
    new = Service("gate", "lenient")
    wait_until(lambda: len(new.logged(r"(g\d+) has passed")) == 300, "all continue")


def changed_condition_in_other_process():
    """Without a cluster, the old version starts a workflow while the new one is already running."""
    old = Service("overlap")
    old.get("start/early/gate")
    old.drain()
    new = Service("overlap", "lenient", name="overlap-new")
    new.await_log("early has passed")
    old = Service("overlap")
    old.get("start/late/gate")
    old.drain()
    new.await_log("late has passed")


def changed_condition_in_cluster():
    """The node that scans has the new version before the host of the workflow has left."""
    new = Service("gates", "lenient", node="new")
    new.await_up()
    old = Service("gates", node="old")
    old.await_up()
    old.get("migrate/late/old")
    old.get("start/late/gate")
    old.drain()
    new.await_log("late has passed")


def variable_of_main():
    old = Service("variable")
    old.get("payout")
    old.get("alarm")  # It becomes due in the next process, before that reports its wait.
    old.crash()
    new = Service("variable", "lenient", "slow_start")
    new.await_log("still starting after 10 s, because `main` has not reached")
    Path("configured").touch()
    expect_equal(new.get("provider"), "set")
    if not old.logged("the alarm finds"):
        expect_equal(new.await_log(r"the alarm finds the provider (\w+)"), "set")


def lost_commits():
    """The dump stands for an asynchronous standby, which lacks the commits that follow it."""
    primary = Service("primary")
    primary.get("start/forked/forks")
    primary.await_log("begins")
    Path("standby.dump").write_text(primary.state("dump") + "\n")
    Path("forked").touch()
    left = primary.get("result/forked")
    primary.crash()
    run("janusc", "state", "--store", "standby.db", "restore", "standby.dump")
    standby = Service("standby", "right")
    right = standby.get("result/forked")
    expect_equal(standby.effects(), primary.effects())
    expect(left != right and right.endswith("right"), f"the ids are {left} and {right}")


def repeated_start():
    """The dump has a post of `Start` that is still pending."""
    lost = Service("lost")
    lost.get("bill/posted")
    Path("pending.dump").write_text(lost.state("dump") + "\n")
    Path("posted").touch()
    ids = lost.get("ids/posted")
    expect_equal(len(set(ids.split())), 2)
    restore = "janusc", "state", "--store", "restored.db", "restore", "pending.dump"
    expect_output("repeats its effects with new step ids", *restore)
    expect_equal(Service("restored", "lenient").get("ids/posted"), ids)


def numbers_ahead_of_clock():
    """A clock that was once wrong makes a restored sender number its posts as it did before."""

    def ids_in(store, name, **options):
        service = Service(store, **options)
        Path(name).touch()
        service.get(f"bill/{name}")
        ids = service.get(f"ids/{name}")
        service.crash()
        return ids

    ids_in("ahead", "early", env=shifted_clock("+1h"))
    Path("ahead.dump").write_text(run("janusc", "state", "--store", "ahead.db", "dump") + "\n")
    run("janusc", "state", "--store", "set_back.db", "restore", "ahead.dump")
    expect(ids_in("ahead", "ann") != ids_in("set_back", "bob"), "two invoices have the same ids")


def new_start():
    """A provider would ignore a run that had the ids of another with the same key and input."""

    def ids_in(store):
        service = Service(store)
        service.get("pay/asked")
        ids = service.get("ids/asked").split()
        service.crash()
        service.state("rm", "service.Invoice", "asked")
        return ids

    Path("asked").touch()
    expect_equal(len({*ids_in("shop"), *ids_in("shop"), *ids_in("other_shop")}), 6)


checks = [one_write_per_step, death_during_effect, effect_ends_process, segment_ends_process]
checks += [compensation_ends_process, drain, cluster, lost_commits, repeated_start, new_start]
checks += [numbers_ahead_of_clock, effect_is_quarantined, condition_ends_process]
checks += [variable_of_main]
checks += [changed_condition, changed_condition_in_other_process, changed_condition_in_cluster]
chosen = [check for check in checks if check.__name__ in sys.argv] or checks
for running in [pool.submit(check) for check in chosen]:
    running.result()
