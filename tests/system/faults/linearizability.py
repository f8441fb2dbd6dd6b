"""Checks that a history of appends to lists, and of reads of those lists, is linearizable.

Every item is appended only once, so the final contents of a list give the only possible order of
its appends, and no search is needed (Kingsbury and Alvaro, "Elle", 2020).

As a program, it checks the history that tests/system/crash writes, whose lines are in time order:

    call append|length LIST ID .
    done append|length LIST ID LENGTH .    without this line, a call may take effect at any time
    has entry LIST ID .                    the final contents of the lists, in order

A line without its dot was cut off by a kill. The program prints the number of acknowledged
appends, or the violations.
"""

import bisect
import itertools
import math
import sys
from collections import Counter, defaultdict
from dataclasses import dataclass


@dataclass
class Call:
    """One append or read. The `id` of an append is the item that it appends."""

    id: int
    is_append: bool
    start: float
    end: float = math.inf
    status: str = "unknown"  # "ok", "refused" (it must have had no effect) or "unknown"
    length: int = 0  # the length of the list in the reply
    last_item: int = 0  # the last item in the reply to a read, or 0 if the reply names none


def violations(calls, items):
    """Yields a sentence for each way in which the calls to one list contradict its final items."""
    positions = {item: position for position, item in enumerate(items, 1)}
    requested = {call.id for call in calls if call.is_append}
    for item, count in Counter(items).items():
        if count > 1:
            yield f"{item} was appended {count} times"
        if item not in requested:
            yield f"{item} is in the list, but no call appended it"

    replies = sorted((call for call in calls if call.status == "ok"), key=lambda call: call.end)
    ends = [call.end for call in replies]
    max_lengths = [0, *itertools.accumulate((call.length for call in replies), max)]
    for call in calls:
        known_length = max_lengths[bisect.bisect_left(ends, call.start)]
        if call.is_append:
            problem = _check_append(call, positions.get(call.id), known_length)
        else:
            problem = _check_read(call, items, known_length)
        if problem:
            yield f"call {call.id} {problem}"


def _check_append(call, position, known_length):
    if position is None:
        return "was acknowledged and lost" if call.status == "ok" else None
    if call.status == "refused":
        return "was refused, but took effect"
    if call.status == "ok" and position != call.length:
        return f"was acknowledged at position {call.length}, but is at position {position}"
    if position <= known_length:
        return "is ordered before an item that was seen before the call began"
    return None


def _check_read(call, items, known_length):
    if call.status != "ok":
        return None
    if call.length < known_length:
        return f"is a stale read: it saw {call.length} items after {known_length} had been seen"
    if call.length > len(items) or (call.last_item and call.last_item != items[call.length - 1]):
        return "saw an item that was lost"
    return None


def parse(lines):
    """Returns the calls and the final items of each list, in two dictionaries."""
    calls, items = defaultdict(dict), defaultdict(list)
    for time, line in enumerate(lines):
        match line.split():
            case ["call", kind, name, number, "."]:
                calls[name][number] = Call(int(number), kind == "append", time)
            case ["done", _, name, number, length, "."]:
                call = calls[name][number]
                call.end, call.status, call.length = time, "ok", int(length)
            case ["has", "entry", name, number, "."]:
                items[name].append(int(number))
    return {name: list(calls[name].values()) for name in {*calls, *items}}, items


def all_violations(calls, items):
    """Yields the violations in all lists of a parsed history."""
    for name in calls:
        yield from (f"list {name}: {line}" for line in violations(calls[name], items[name]))


def main():
    calls, items = parse(sys.stdin)
    if found := list(all_violations(calls, items)):
        print("\n".join(found[:10]))
        return 1
    print(sum(call.is_append and call.status == "ok" for each in calls.values() for call in each))
    return 0


if __name__ == "__main__":
    sys.exit(main())
