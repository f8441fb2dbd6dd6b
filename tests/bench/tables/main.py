"""Measures tables beside workerd, Go and plain SQL, and prints each ratio beside its target.

The two sides of a row take turns, and their entries must agree. CPU time includes the database. A
figure is the median of the rounds, except for the sizes, the memory and the instructions.
"""

import argparse
import functools
import json
import os
import re
import resource
import statistics
import subprocess
import sys
import time
from pathlib import Path

HERE = Path(__file__).parent
sys.path[:0] = [str(HERE), str(HERE.parent / "application")]

import processes  # noqa: E402
import stores  # noqa: E402
from nodes import fetch  # noqa: E402
from processes import expect, expect_equal, run, wait_until  # noqa: E402
from servers import Postgresql, Service, build_go  # noqa: E402
from stores import ENTRY_BYTES, PLAIN_DIGEST, PLAIN_TABLE, TEXT, digest_of  # noqa: E402

processes.COMMAND_TIMEOUT = 7200  # seconds, for writing and reading 10 GB on a slow disk

WORKERD_VERSION = "1.20270101.1"
PAGE_SIZE = 50
SMALL_TABLE = 10_000  # entries
MEMORY_LIMIT_MIB = 256
# A channel for pages, and one for appends. Those with higher numbers share the load of "many".
FILLED, HOT = 1, 2
GO_APPEND = """INSERT INTO lines VALUES ($1, nextval('ids'), 'somebody', $2, 1800000000000)
    RETURNING id"""


def print_row(title, own, other="", ratio="", target=""):
    print(f"{title:60}{own:>10}{other:>10}{ratio:>8}  {target}".rstrip())


def report(title, own, other, at_least=None, at_most=None):
    """Prints the medians of both sides' figures, and the median of their ratios."""
    ratio = statistics.median(one / another for one, another in zip(own, other))
    target = f"at least {at_least}" if at_least else f"at most {at_most}" if at_most else ""
    is_missed = ratio < (at_least or 0) or ratio > (at_most or ratio)
    medians = map(statistics.median, (own, other))
    cells = [f"{each:,.{0 if each >= 100 else 1 if each >= 10 else 2}f}" for each in medians]
    print_row(title, *cells, f"{ratio:.3f}", target + (", MISSED" if is_missed else ""))


def take_turns(measure, *sides):
    """Returns the figures of each side. The order changes from one round to the next."""
    figures = [[] for _ in sides]
    for number in range(options.rounds):
        for side, own in list(zip(sides, figures))[:: -1 if number % 2 else 1]:
            own.append(measure(side))
    return figures


# -- The systems


@functools.cache
def program(name, build=None):
    output = Path(f"{'older_' if build else ''}{name}").absolute()
    run((build or options.build) / "bin/janusc", "build", HERE / f"{name}.jan", "-o", output)
    return output


@functools.cache
def workerd():
    folder = options.build / f"workerd-{WORKERD_VERSION}"
    pattern = "node_modules/@cloudflare/workerd-*/bin/workerd"
    if not any(folder.glob(pattern)):
        # Without its installation script, the package contacts nothing but the registry.
        run("npm", "install", "--ignore-scripts", "--prefix", folder, "workerd@" + WORKERD_VERSION)
    return next(folder.glob(pattern))


@functools.cache
def postgresql():
    return Postgresql()


def new_store(engine):
    return stores.SqliteStore() if engine == "sqlite" else stores.PostgresqlStore(postgresql())


def serve(store):
    return Service(None, [program("channels"), "--store", store.url])


def perform(store, *paths, limit=()):
    return run(program("channels"), "--store", store.url, *limit, *paths).splitlines()


def filled_store(engine, count):
    store = new_store(engine)
    perform(store, f"fill/{FILLED}/{count}/{ENTRY_BYTES}")
    return store


def plain_store(engine, count):
    store = new_store(engine)
    stores.fill_plain_table(store, count)
    expect_equal(store.sql(PLAIN_DIGEST), digest_of(count))
    return store


class Load:
    """Keeps the connections to one service busy, and counts the appends that it must have."""

    def __init__(self, service):
        self.service = service
        self._acknowledged = 0
        self._unanswered = 0  # wrk may leave one request behind on each connection

    def send(self, case, connections, seconds):
        """Returns the number of responses, and their rate. The case has requests.lua's words."""
        command = ["wrk", "-t", 1, "-c", connections, "-d", seconds, "--timeout", 60]
        output = run(*command, "-s", HERE / "requests.lua", self.service.url, "--", *case)
        count, failed, duration = map(float, re.search(r"result\s+(.*)", output)[1].split())
        expect(count > 0 and failed == 0, f"requests have failed: {output}")
        if case[0] == "/append/":
            self._acknowledged += count
            self._unanswered += connections
        return count, count / duration

    def create_channels(self):
        for number in range(HOT, HOT + options.channels):
            fetch(f"{self.service.url}/append/{number}", TEXT)
        self._acknowledged += options.channels

    def count_appends(self):
        total = 0
        for number in range(HOT, HOT + options.channels):
            digest = fetch(f"{self.service.url}/digest/{number}")
            count = int(digest.partition("|")[0])
            expect_equal(digest, digest_of(count))
            total += count
        return total

    def expect_appends(self, stored):
        is_right = 0 <= stored - self._acknowledged <= self._unanswered
        expect(is_right, f"{stored} entries are stored after {self._acknowledged:.0f} appends")


def append_cases():
    return {
        "one grain": ["/append/", HOT, HOT, TEXT],
        f"{options.channels:,} grains": ["/append/", HOT, HOT + options.channels - 1, TEXT],
    }


# -- The parts


def expect_equal_pages(own, other):
    for path in f"newest/{FILLED}", *(f"before/{FILLED}/{n}" for n in (51, options.entries // 2)):
        page = [{"id": key, **line} for key, line in json.loads(fetch(f"{own.url}/{path}"))]
        expect_equal(len(page), PAGE_SIZE)
        expect_equal(page, json.loads(fetch(f"{other.url}/{path}")))


def compare_with_workerd():
    def best_rate(load, case):
        load.send(case, options.connections[0], 1)  # warms the caches and the compiler of V8
        return max(load.send(case, count, options.seconds)[1] for count in options.connections)

    Path("data").mkdir()
    command = [workerd(), "serve", HERE / "workerd.capnp", "-d", "disk=data", "--control-fd", 1]
    cases = [(f"appends a second, {name}", case, 10) for name, case in append_cases().items()]
    cases += [("the newest 50 entries, a second", ["/newest/", FILLED, FILLED], 5)]
    places = [f"/before/{FILLED}/", PAGE_SIZE + 1, options.entries]
    cases += [("50 entries at a random place, a second", places, 2)]
    with serve(filled_store("sqlite", options.entries)) as own, Service(None, command) as other:
        fetch(f"{other.url}/fill/{FILLED}/{options.entries}/{ENTRY_BYTES}")
        expect_equal_pages(own, other)
        loads = [Load(own), Load(other)]
        for load in loads:
            load.create_channels()
        for title, case, target in cases:
            figures = take_turns(functools.partial(best_rate, case=case), *loads)
            report(f"SQLite: {title} (workerd)", *figures, at_least=target)
        expect_equal_pages(own, other)
        for load in loads:
            load.expect_appends(load.count_appends())


def compare_with_go():
    def microseconds(load, case):
        load.send(case, options.connections[0], 1)
        before = store.cpu_seconds(load.service)
        count, _ = load.send(case, options.connections[0], options.seconds)
        return (store.cpu_seconds(load.service) - before) * 1e6 / count

    store, plain = new_store("postgresql"), new_store("postgresql")
    plain.sql(PLAIN_TABLE + "; CREATE SEQUENCE ids")
    command = [build_go("accounts"), plain.url, "append", GO_APPEND]
    with serve(store) as own, Service(None, command) as other:
        loads = [Load(own), Load(other)]
        for load in loads:
            load.create_channels()
        for name, case in append_cases().items():
            figures = take_turns(functools.partial(microseconds, case=case), *loads)
            report(f"PostgreSQL: CPU us of an append, {name} (Go)", *figures, at_most=0.6)
        loads[0].expect_appends(loads[0].count_appends())
        loads[1].expect_appends(int(plain.sql(f"SELECT count(*) FROM lines WHERE text = '{TEXT}'")))


def compare_sizes():
    for engine in options.store:
        own, plain = filled_store(engine, options.entries), plain_store(engine, options.entries)
        sizes = [[store.size() / 1e6] for store in (own, plain)]
        expect_equal(perform(own, f"digest/{FILLED}"), [plain.sql(PLAIN_DIGEST)])
        report(f"{own.title}: MB on the disk (plain table)", *sizes, at_most=1.4)


def compare_growth():
    # The small table fits into the node's cache, so "any page" compares that cache with the store.
    rows = [("cold_page", "a page from the store", 1.5), ("page", "any page", None)]
    rows += [("append", "an append", 1.5), ("activation", "an activation", 1.5)]

    def microseconds(service, operation):
        return int(fetch(f"{service.url}/time/{FILLED}/{operation}/{options.samples}")) / 1000

    for engine in options.store:
        large, small = filled_store(engine, options.large), filled_store(engine, SMALL_TABLE)
        # The writing of the large table must not slow the measurement down.
        if engine == "postgresql":
            large.sql("CHECKPOINT")
        os.sync()
        with serve(large) as one, serve(small) as other:
            # Both tables are compared in the kernel's cache, which the small one never leaves.
            for file in large.files():
                with open(file, "rb") as data:
                    os.posix_fadvise(data.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
            title = f"{large.title}: us of a page in {options.large:,} that the kernel lacks"
            print_row(title, round(microseconds(one, "cold_page")))
            subprocess.run(["cat", *large.files()], stdout=subprocess.DEVNULL)
            for operation, title, target in rows:
                measure = functools.partial(microseconds, operation=operation)
                figures = take_turns(measure, one, other)
                title = f"us of {title} in {options.large:,} ({SMALL_TABLE:,})"
                report(f"{large.title}: {title}", *figures, at_most=target)
            for service, count in (one, options.large), (other, SMALL_TABLE):
                newest = json.loads(fetch(f"{service.url}/newest/{FILLED}"))[0][0]
                expect_equal(newest, count + options.rounds * options.samples)
        large.remove()


def measure_memory():
    count = int(options.gigabytes * 1e9 / options.entry_bytes)
    paths = [f"fill/{FILLED}/{count}/{options.entry_bytes}", f"digest/{FILLED}", "peak"]
    for engine in options.store:
        store = new_store(engine)
        _, digest, peak = perform(store, *paths, limit=["--memory-limit-mb", MEMORY_LIMIT_MIB])
        expect_equal(digest, digest_of(count, options.entry_bytes))
        title = f"peak MiB, {options.gigabytes:g} GB in {options.entry_bytes:,} B entries (limit)"
        peak_mib = int(peak.split()[1]) / 1024
        report(f"{store.title}: {title}", [peak_mib], [MEMORY_LIMIT_MIB], at_most=1)
        store.remove()


def erase_grain(engine, waits):
    """Returns the CPU seconds, including another grain's appends, whose times go to `waits`."""
    store = filled_store(engine, options.erased)
    first = len(waits)
    with serve(store) as service:

        def is_purged():
            start = time.monotonic()
            fetch(f"{service.url}/append/{HOT}", TEXT)
            waits.append(time.monotonic() - start)
            return store.sql("SELECT count(*) FROM janus_tables") == "1"

        fetch(f"{service.url}/append/{HOT}", TEXT)
        before = store.cpu_seconds(service)
        fetch(f"{service.url}/erase/{FILLED}")
        wait_until(is_purged, "the entries are purged", seconds=600, interval=0.05)
        seconds = store.cpu_seconds(service) - before
        expect_equal(int(store.sql("SELECT count(*) FROM janus_entries")), len(waits) - first + 1)
    store.remove()
    return seconds


def delete_rows(engine):
    store = plain_store(engine, options.erased)
    seconds = store.cpu_seconds_of(f"DELETE FROM lines WHERE channel = {FILLED}")
    expect_equal(store.sql("SELECT count(*) FROM lines"), "0")
    store.remove()
    return seconds


def compare_erasure():
    for engine in options.store:
        name, waits = "SQLite" if engine == "sqlite" else "PostgreSQL", []
        sides = [lambda: erase_grain(engine, waits), lambda: delete_rows(engine)]
        figures = take_turns(lambda measure: 1000 * measure(), *sides)
        report(f"{name}: CPU ms of erasing {options.erased:,} (DELETE)", *figures, at_most=3)
        print_row(f"  ms of the slowest of {len(waits)} other appends", round(1000 * max(waits)))


def count_instructions(counter, engine, writes):
    store = new_store(engine).url if engine == "sqlite" else engine
    command = ["valgrind", "--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=out"]
    expect_equal(run(*command, counter, "--workers", 1, "--store", store, writes), str(writes))
    return int(re.search(r"^summary: (\d+)", Path("out").read_text(), re.MULTILINE)[1])


def compare_instructions():
    def per_write(counter, engine):
        """The difference of two runs leaves out the start and the end of the program."""
        few, many = (count_instructions(counter, engine, 100 + n) for n in (0, options.writes))
        return [(many - few) / options.writes]

    if not options.against:
        print("instructions of a write: skipped, because --against names no older build")
        return
    counters = [program("counter"), program("counter", options.against)]
    run("strip", *counters)  # valgrind 3.19 cannot read clang's debug information
    # On SQLite, the polls of other threads change the count by a few percent between runs.
    for engine, name, target in ("memory", "In memory", 1.01), ("sqlite", "SQLite", None):
        figures = [per_write(counter, engine) for counter in counters]
        report(f"{name}: instructions of a write without a table (older)", *figures, at_most=target)


def prepare():
    program("channels")
    workerd()
    build_go("accounts")
    if options.against:
        program("counter")
        program("counter", options.against)


PARTS = {
    "workerd": compare_with_workerd,
    "go": compare_with_go,
    "size": compare_sizes,
    "growth": compare_growth,
    "memory": measure_memory,
    "erasure": compare_erasure,
    "instructions": compare_instructions,
}


def parse_options():
    def folder(path):
        return Path(os.environ["OLDPWD"], path)

    def number(name, default, text, kind=int):
        add(name, type=kind, default=default, metavar="N", help=f"{text} ({default:,})")

    parser = argparse.ArgumentParser("./dev bench tables", description=__doc__)
    add = parser.add_argument
    add("build", type=folder, help=argparse.SUPPRESS)
    add("parts", nargs="*", metavar="PART", help=f"{', '.join(PARTS)} (default: all)")
    add("--against", type=folder, metavar="OLDER", help="a build folder, for `instructions`")
    add("--prepare", action="store_true", help="only install workerd and fill the build caches")
    engines = ["sqlite", "postgresql"]
    add("--store", choices=engines, help="for `size`, `growth`, `memory` and `erasure` (both)")
    add(
        "--connections",
        type=lambda text: [int(word) for word in text.split(",")],
        default="64,512",
        metavar="N,...",
        help="`workerd` takes the best for each system, and `go` the first (64,512)",
    )
    number("--rounds", 3, "turns of each side")
    number("--seconds", 3, "of each load in `workerd` and `go`")
    number("--channels", 1000, "grains that share the appends in `workerd` and `go`")
    number("--entries", 200_000, "in `size`, and in the grain that `workerd` reads")
    number("--large", 10_000_000, "entries in `growth`")
    number("--samples", 200, "operations of each kind in a round of `growth`")
    number("--gigabytes", 10, "in `memory`", float)
    number("--entry-bytes", ENTRY_BYTES, "in `memory`; larger entries take less time")
    number("--erased", 1_000_000, "entries in `erasure`")
    number("--writes", 2000, "in `instructions`")
    parsed = parser.parse_intermixed_args()
    if unknown := set(parsed.parts) - set(PARTS):
        parser.error(f"there is no part '{unknown.pop()}'")
    if parsed.entries < 4 * PAGE_SIZE or parsed.entry_bytes < stores.FIXED_BYTES:
        parser.error(f"--entries starts at {4 * PAGE_SIZE}, --entry-bytes at {stores.FIXED_BYTES}")
    parsed.store = [parsed.store] if parsed.store else engines
    return parsed


options = parse_options()
# workerd keeps several files open for each object.
resource.setrlimit(resource.RLIMIT_NOFILE, [resource.getrlimit(resource.RLIMIT_NOFILE)[1]] * 2)
if options.prepare:
    prepare()
else:
    print_row("(the other side is in parentheses)", "Janus", "other", "ratio", "target")
    for part in options.parts or PARTS:
        started = time.monotonic()
        PARTS[part]()
        print(f"bench: `{part}` took {time.monotonic() - started:.0f} s", file=sys.stderr)
