"""Appends to the tables of tables.jan, and compares them and their dumps with the history."""

import asyncio
import math
import time
from dataclasses import dataclass
from pathlib import Path

import history
from processes import Process, expect, run, wait_until
from workload import Workload, request

CALLS_PER_SECOND = 90
# tables.jan has the same constants.
REFUSED_MULTIPLE = 7
RECENT_COUNT = 5
CLEAR_PERIOD = 16
# No fault may cause these errors. A grain crashes if its tables contradict its field.
FORBIDDEN_ERRORS = {"ActorCrashed", "Deadlock", "TransactionTooLarge", "TransactionNotSupported"}


@dataclass
class Contents:
    """The field of one grain, and each of its tables as a list of keys with their values."""

    length: int
    items: list
    positions: list
    recent: list

    @staticmethod
    def parse(text):
        length, *tables = text.split(";")
        pairs = [[tuple(map(int, pair.split(":"))) for pair in each.split()] for each in tables]
        return Contents(int(length), *pairs)


def lists_of(contents):
    return {grain: [item for _, item in each.items] for grain, each in contents.items()}


def state_violations(contents):
    """Yields how the fields and tables of the grains contradict each other."""
    lists = lists_of(contents)
    for grain, each in contents.items():
        if [position for position, _ in each.items] != list(range(1, each.length + 1)):
            yield f"{grain}: its {len(each.items)} entries do not match its length, {each.length}"
        if each.positions != sorted((item, position) for position, item in each.items):
            yield f"{grain}: its index does not match its entries"
        first = max(each.length - RECENT_COUNT + 1, each.length - each.length % CLEAR_PERIOD)
        if each.recent != [pair for pair in each.items if pair[0] >= first]:
            yield f"{grain}: the table with removals has {each.recent} at the length {each.length}"
        if (copy := lists.get(grain + "-copy")) is not None:
            if copy != lists[grain]:
                yield f"{grain}: its entries differ from those of its copy"
            if refused := [item for item in lists[grain] if item % REFUSED_MULTIPLE == 0]:
                yield f"{grain}: it has kept {refused[0]}, although that transaction was undone"


def dump_violations(calls, dumped, final, start):
    """Requires that all grains had their dumped lists at one instant, which is after `start`."""
    for grain, items in dumped.items():
        if items != final[grain][: len(items)]:
            yield f"{grain}: its entries are not the beginning of its final entries"
    included = set().union(*dumped.values())
    earliest = max([start, *(call.start for call in calls if call.id in included)])
    later = [c for c in calls if c.status == "ok" and c.length > len(dumped[c.grain])]
    if earliest > min((call.end for call in later), default=math.inf):
        missing = min(later, key=lambda call: call.end)
        yield f"it lacks what call {missing.id} saw before the dump or one of its calls began"


class TableWorkload:
    """Calls the nodes of a lab from its construction until `finish`."""

    def __init__(self, lab):
        self._lab = lab
        self._dumps = []  # the file of each, and the time at which it was begun
        self.grains = lab.grains(with_copies=True)
        lab.place_grains()
        self._client = Workload(lab.network, lab.serving_nodes(), lab.grains(), CALLS_PER_SECOND)

    def burst(self):
        """Begins several calls at once, so that a fault in the next milliseconds hits some."""
        self._client.burst(24)

    def await_progress(self):
        """Waits until each grain has acknowledged an append that begins from now on."""
        calls, first = self._client.calls, len(self._client.calls)

        def have_all_appended():
            grains = {c.grain for c in calls[first:] if c.is_append and c.status == "ok"}
            return grains == set(self._lab.grains())

        wait_until(have_all_appended, "each grain has appended", interval=0.02)

    def dump(self):
        """Dumps the store while the grains write much more often than otherwise."""
        self.await_progress()
        file = f"tables{len(self._dumps)}.dump"
        self._dumps.append((file, time.monotonic()))
        command = [self._lab.janusc, "state", "dump", "--store", self._lab.database.url]
        dump = Process(command, "dump.log", stdout=file)
        while dump.is_running():
            self._client.burst(4)
            time.sleep(0.01)
        dump.expect_exit()

    def finish(self, new_store):
        """Ends the workload, and returns the violations. `new_store` returns an empty one's URL."""
        self.await_progress()
        self._client.stop()
        calls = self._client.calls
        Path("history.log").write_text("".join(f"{call}\n" for call in calls))
        print("  " + history.summary(calls))
        ask = self._lab.call_any_node
        final = {grain: Contents.parse(ask("/contents/" + grain)) for grain in self.grains}
        found = [f"a caller got {error}" for error in FORBIDDEN_ERRORS & {c.error for c in calls}]
        found += state_violations(final)
        found += history.violations(calls, lists_of(final), may_lose_sends=False)
        print(f"  the grains have {sum(each.length for each in final.values())} items")
        for file, start in self._dumps:
            dumped = self._restore(file, new_store())
            print(f"  {file} restores {sum(each.length for each in dumped.values())} items")
            lines = [*state_violations(dumped)]
            lines += dump_violations(calls, lists_of(dumped), lists_of(final), start)
            found += [f"{file}: {line}" for line in lines]
        return found

    def _restore(self, file, url):
        """Returns the contents of the grains, as a program reads them from the restored store."""
        run(self._lab.janusc, "state", "restore", file, "--store", url)
        run(self._lab.janusc, "state", "verify", "--store", url)
        reader = Process([self._lab.program, "--store", url], "restored.log")
        contents = {}

        def has_read(grain):
            response = asyncio.run(request("127.0.0.1", "/contents/" + grain))
            expect(reader.is_running(), f"the program has ended on the store of {file}")
            if response.startswith("ok "):
                contents[grain] = Contents.parse(response.removeprefix("ok "))
            return grain in contents

        for grain in self.grains:
            wait_until(lambda: has_read(grain), f"{grain} is read from the store of {file}")
        reader.kill()
        return contents
