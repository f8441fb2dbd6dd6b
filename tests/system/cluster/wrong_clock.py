"""Runs programs and commands while the clock of their machine or of the server is far off."""

import re
import time
from pathlib import Path

from nodes import ANY_PORT, Node, configure, fetch
from postgresql import Server
from processes import (
    attempt,
    await_output,
    expect,
    expect_equal,
    expect_output,
    run,
    settable_clock,
    shifted_clock,
    wait_until,
)
from sqlite_store import on_grains

PROGRAM = run("janusc", "run", "--no-run", Path(__file__).with_suffix(".jan"))
MEMBER = "--cluster", "shop", "--listen", ANY_PORT, "--admin", ANY_PORT
DOCTOR = "janusc", "cluster", "doctor"
JUMPS = {"+400d": "400 days ahead of", "-400d": "400 days behind"}


def set_clock(name, shift):
    """Replaces the file at once, because libfaketime may read it at any moment."""
    Path("next.clock").write_text(shift)
    Path("next.clock").replace(f"{name}.clock")


def start(name, *options, **variables):
    set_clock(name, "+0")
    env = {**settable_clock(f"{name}.clock"), "JANUS_NODE": name if options else None}
    env.update(variables)
    return Node(name, PROGRAM, *options, env=env, reads_input=True)


def add(node, key):
    """Returns the number of items after a call, which has no effect if its key is known."""
    pattern = rf"^after the call {key}: (\d+)"
    replies = len(node.logged(pattern))
    node.send(key)
    node.await_end_or(lambda: len(node.logged(pattern)) > replies, "the call has a reply")
    return int(node.logged(pattern)[replies])


def due_times_of_job():
    state = run("janusc", "state", "get", "wrong_clock.Job")
    due_times = [int(digits) / 1000 for digits in re.findall(r"\b\d{13}\b", state)]
    expect(len(due_times) == 2, state)
    return due_times


def jumps_with_sqlite():
    """Each jump is logged. Schedules that have fired too early continue once they are set again."""
    configure(store="jobs.db")
    expect("clock" not in expect_output("", PROGRAM), "a new store reports a jump")
    for shift, jump in ("+30d", "forwards"), ("+0", "backwards"):
        output = expect_output("it has fired", PROGRAM, input="fire\n", env=shifted_clock(shift))
        if jump == "backwards" or Path("/proc/sys/kernel/random/boot_id").exists():
            expect(f"jumped {jump} by 30 days since the store was last used" in output, output)
    expect(max(due_times_of_job()) < time.time() + 7200, "a schedule has not continued")

    alone = start("alone")
    expect_equal(add(alone, "first"), 1)
    set_clock("alone", "-3h")
    expect_equal(add(alone, "second"), 2)
    alone.await_log("the machine's clock has jumped backwards by 3 hours. ")
    alone.crash()


def schedule_after_small_jump_back():
    """An occurrence is not repeated if the clock is a few minutes behind the one that passed it."""
    configure(store="hourly.db")
    next_hour = (int(time.time()) // 3600 + 1) * 3600
    for offset in 600, -600:
        shift = next_hour + offset - int(time.time())
        run(PROGRAM, input="remind\n", env=shifted_clock(f"{shift:+}"))
        expect_equal(max(due_times_of_job()), next_hour + 3600)


def post_after_jump_back(store, count_in_store, restored_store):
    """The sink still has a mark from before the relay's row was deleted, and so has a dump."""
    configure(store=store, purge_after="1s")
    node = start("relay")
    node.send("pass")
    node.await_log("it has passed")
    relays = "SELECT count(*) FROM grains WHERE type = 'wrong_clock.Relay'"
    wait_until(lambda: count_in_store(relays) == 0, "the relay's row is deleted")
    node.crash()
    Path("posts.dump").write_text(run("janusc", "state", "dump") + "\n")
    run("janusc", "state", "restore", "posts.dump", env={"JANUS_STORE": restored_store})
    set_clock("server", "-3h")
    for address in store, restored_store:
        configure(store=address)
        env = {**shifted_clock("-3h"), "JANUS_NODE": None}
        node = Node("behind", PROGRAM, env=env, reads_input=True)
        node.send("pass")
        node.await_log("it has passed")
        wait_until(lambda: not run("janusc", "state", "outbox", "ls"), "the post is delivered")
        node.send("count")
        node.await_log("have arrived")
        expect(node.logged("^2 have arrived"), f"a post is lost in {address}")
        node.crash()
    set_clock("server", "+0")
    configure(purge_after=None)


def wrong_clock_at_start():
    expect_output("first: 1 items", PROGRAM, input="first\n")
    for shift, text in JUMPS.items():
        clock = shifted_clock(shift)
        for command in [PROGRAM], [PROGRAM, *MEMBER], ["janusc", "state", "rm", "wrong_clock.Cart"]:
            done = attempt(*command, input="lost\n", env=clock)
            expect(done.returncode != 0 and text in done.stderr, done.stderr)
        expect_output("items", "janusc", "state", "get", "wrong_clock.Cart", env=clock)
    for shift, period in ("+15", None), ("-15", None), ("+1h", "5h"), ("-1h", "5h"):
        env = {**shifted_clock(shift), "JANUS_PURGE_AFTER": period}
        for command in [PROGRAM], ["janusc", "cluster", "reset"]:
            expect_output("the database server's clock. Correct", *command, input="", env=env)
    done = attempt(PROGRAM, "--purge-after", "1s", env=shifted_clock("+5"))
    expect(done.returncode != 0 and "a quarter of --purge-after" in done.stderr, done.stderr)


def jumps_with_postgresql():
    """The cart keeps its items and its keys, also for a node that runs later."""
    items = 1
    for name, options in ("single", ()), ("member", MEMBER):
        node = start(name, *options)
        expect_equal(add(node, "first"), 1)
        for machine, shift, text in (name, "+400d", "ahead of"), ("server", "+300d", "behind"):
            set_clock(machine, shift)
            node.await_log(f"clock is {shift[1:-1]} days {text} the database server's")
            items += 1
            expect_equal((add(node, "first"), add(node, f"key{items}")), (1, items))
            if options:
                await_output(f"node 'member': the machine's clock is {shift[1:-1]}", *DOCTOR)
                metrics = fetch(node.admin_url() + "/metrics")
                difference = re.search(r"^janus_clock_difference_seconds (\S+)", metrics, re.M)
                expect_equal(abs(round(float(difference[1]) / 86400)), int(shift[1:-1]))
            set_clock(machine, "+0")
        set_clock(name, "-400d")
        node.await_log("400 days behind")
        items += 1
        expect_equal(add(node, f"key{items}"), items)
        set_clock(name, "+0")
        wait_until(lambda: node.logged("400 days behind(?s:.*)agree again"), "the clocks agree")
        node.drain()
    expect_output(f"last: {items + 1} items", PROGRAM, input="last\n")
    expect_output("where this command runs", *DOCTOR, code=1, env=shifted_clock("+1h"))


def jump_of_monotonic_clock():
    """Both clocks of the machine jump, as they do when a virtual machine resumes wrongly."""
    node = start("resumed", FAKETIME_DONT_FAKE_MONOTONIC=0)
    items = add(node, "before")
    set_clock("resumed", "+400d")
    expect_equal((add(node, "before"), add(node, "during")), (items, items + 1))
    node.await_log("400 days ahead of the database server's clock. Correct the machine's clock")
    expect_equal((add(node, "before"), add(node, "after")), (items, items + 2))
    node.crash()


def schedule_after_unconfirmed_gap():
    """A schedule that is set after a pause has no occurrence within that pause."""
    node = start("paused", FAKETIME_DONT_FAKE_MONOTONIC=0)
    add(node, "before")
    set_clock("server", "-100d")
    node.await_log("100 days ahead of")
    set_clock("paused", "+400d")
    add(node, "before")
    node.await_log("500 days ahead of")
    node.send("remind")
    node.await_log("the reminders are set")
    node.crash()
    expect(min(due_times_of_job()) > time.time() + 399 * 86400, "a reminder is due in the past")


jumps_with_sqlite()
schedule_after_small_jump_back()
post_after_jump_back("posts.db", lambda query: on_grains("posts.db", query), "restored.db")
variables = [f"{name}={value}" for name, value in settable_clock("server.clock").items()]
server = Server().create().start(variables)
for database in "restored", "carts":
    server.sql(f"CREATE DATABASE {database}")
post_after_jump_back(
    server.url(),
    lambda query: int(server.sql(query.replace("grains", "janus_grains"))),
    server.url("restored"),
)
configure(store=server.url("carts"))
wrong_clock_at_start()
jumps_with_postgresql()
jump_of_monotonic_clock()
schedule_after_unconfirmed_gap()
