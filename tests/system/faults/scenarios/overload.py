"""A grain or the store gets more calls than it can serve."""

import asyncio
import time
from pathlib import Path
from time import sleep

from lab import ADMIN_PORT
from processes import wait_until
from workload import request

from . import scenario

MIN_GOODPUT = 0.8  # of the capacity
MAX_RECOVERY = 3  # seconds
# A node has this many claims in flight, and each inserts a row even if its caller gives up.
MAX_STORE_PERMITS = 512


def offer(lab, node, paths, per_second):
    """Sends the requests at a steady rate. Returns each response with the seconds it has taken."""

    async def call(path):
        begun = time.monotonic()
        return await request(lab.network.address(node), path), time.monotonic() - begun

    async def run():
        begun, calls = time.monotonic(), []
        for number, path in enumerate(paths, 1):
            calls.append(asyncio.create_task(call(path)))
            await asyncio.sleep(begun + number / per_second - time.monotonic())
        lab.mark()
        return await asyncio.gather(*calls)

    return asyncio.run(run())


def successes(bursts):
    """Adds up the successful calls in the responses to `/burst`."""
    return sum(int(response[3:]) for response, _ in bursts if response.startswith("ok"))


def inserted_rows(lab):
    sleep(11)  # PostgreSQL publishes its statistics within ten seconds
    query = "SELECT sum(n_tup_ins) FROM pg_stat_user_tables WHERE relname ~ '^janus_grains'"
    return int(lab.database.sql(query))


def expect_few_rows(lab, node_count):
    rows = inserted_rows(lab)
    text = f"{rows} rows were inserted for calls that had been abandoned"
    lab.expect(rows <= MAX_STORE_PERMITS * node_count, text)
    lab.record_figure(text, True)


def expect_goodput(lab, what, goodput, capacity):
    text = f"{what}: {goodput:.0f} calls a second succeed, and the capacity is {capacity:.0f}"
    lab.record_figure(text, goodput >= MIN_GOODPUT * capacity)


def expect_one_log_line(lab, node, words):
    lines = [line for line in Path(node + ".log").read_text().splitlines() if words in line]
    lab.expect(len(lines) == 1, f"{node} has logged '{words}' {len(lines)} times")


def await_success(lab, event, path, within=MAX_RECOVERY):
    wait_until(lambda: lab.succeeds("a", path), f"a call succeeds after this event: {event}")
    lab.record_recovery(event, within)


@scenario(nodes="a", starts_workload=False)
def abandoned_calls(lab):
    """20,000 calls to new grains give up after 0.1 s, while the server is frozen."""
    before = lab.process("a").memory_mib()
    lab.process("primary").freeze()
    for number in range(10):
        lab.expect(lab.call("a", f"/burst/k{number}/2000/100") == "ok 0", "a call has succeeded")
    growth = lab.process("a").memory_mib() - before
    lab.process("primary").resume()
    lab.mark()
    await_success(lab, "the server continues", "/job/x/0/2000")
    lab.record_figure(f"the node has grown by {growth} MiB", growth <= 30)
    expect_few_rows(lab, node_count=1)


@scenario(starts_workload=False)
def overloaded_frozen_store(lab):
    """For 50 s the server is frozen, and 5,000 new grains a second are called."""
    memory = [lab.process("a").memory_mib()]
    lab.process("primary").freeze()
    for part in range(5):
        offer(lab, "a", [f"/burst/k{part}-{i}/1000/200" for i in range(50)], per_second=5)
        memory.append(lab.process("a").memory_mib())
    lab.process("primary").resume()
    lab.mark()
    # The nodes have lost their leases, so this is the limit of the scenario `frozen_store`.
    await_success(lab, "the server was frozen for 50 s", "/job/x/0/2000", within=6)
    text = "MiB before, and after each 50,000 calls: " + ", ".join(map(str, memory))
    # The node grows once more after about 10 s, which is when requests to the store time out.
    lab.record_figure(text, memory[-1] - memory[0] <= 40 and memory[-1] - memory[2] <= 10)
    lab.expect(memory[-1] - memory[0] <= 100, "the node has kept the calls")  # on any machine
    expect_few_rows(lab, node_count=3)


@scenario()
def overloaded_grain(lab):
    """One grain that can handle about 50 calls a second gets 250, beside the usual workload."""
    path = "/job/hot/20/1000"
    lab.call("a", path)
    calm = offer(lab, "a", ["/job/hot/20/5000"] * 100, per_second=1000)
    capacity = len(calm) / max(seconds for _, seconds in calm)
    for node in "ab":  # at least one of these forwards the calls
        second_half = offer(lab, node, [path] * 2500, per_second=250)[1250:]
        good = sorted(seconds for response, seconds in second_half if response.startswith("ok"))
        await_success(lab, f"the overload through {node} ends", path)
        expect_goodput(lab, f"through {node}", len(good) / 5, capacity)
        p99 = good[len(good) * 99 // 100] if good else float("inf")
        lab.record_figure(f"99 % of them take at most {p99:.2f} s", p99 <= 1)
        responses = {response for response, _ in second_half}
        lab.expect("refused Overloaded" in responses, f"no call was refused: {responses}")
    lab.expect_no_failed_call()


@scenario(starts_workload=False)
def overloaded_slow_store(lab):
    """Each write takes the server 4 ms, and new grains are called at five times its capacity."""
    lab.database.sql(
        "CREATE FUNCTION slowly() RETURNS trigger LANGUAGE plpgsql"
        " AS 'BEGIN PERFORM pg_sleep(0.004); RETURN NEW; END';"
        "CREATE TRIGGER slowly BEFORE INSERT OR UPDATE ON janus_grains FOR EACH ROW"
        " EXECUTE FUNCTION slowly()"
    )
    # This measures one connection, as the overload will use. A full batch would open a second one.
    calm = offer(lab, "a", ["/burst/calm/240/60000"], per_second=1000)
    lab.expect(successes(calm) == 240, "a burst that could finish in time was refused")
    capacity = 240 / calm[0][1]
    before = lab.process("a").memory_mib()
    size = round(5 * capacity / 20)
    storm = offer(lab, "a", [f"/burst/k{i}/{size}/2000" for i in range(400)], per_second=20)
    await_success(lab, "the overload ends", "/job/x/0/2000")
    lab.record_figure(f"{successes(storm)} of {size * len(storm)} calls have succeeded", True)
    expect_goodput(lab, "in the second half", successes(storm[200:]) / 10, capacity)
    growth = lab.process("a").memory_mib() - before
    lab.record_figure(f"the node has grown by {growth} MiB", growth <= 30)
    lab.expect(lab.is_ready("a"), "overload has made the node unready")
    expect_one_log_line(lab, "a", "overload: asks to grains of the type Job")
    refusals = 'janus_refused_asks_total{queue="store"} '
    metrics = lab.call("a", "/metrics", ADMIN_PORT)
    lab.expect(refusals in metrics and refusals + "0" not in metrics, "no refusal was counted")
