"""Judges the history of a workload: whether it is safe, and when the service had recovered."""

import math
from collections import Counter
from dataclasses import dataclass

import linearizability

# A call that succeeds but takes longer than this many seconds has waited for a recovery.
SLOW_CALL = 1.0
# The service has recovered once all calls have been prompt for this many seconds.
STEADY_PERIOD = 2.0


@dataclass
class Call(linearizability.Call):
    """A call of the workload, with times in seconds of the monotonic clock."""

    grain: str = ""
    node: str = ""  # the node that received the HTTP request
    error: str = ""
    was_copied: bool = False  # the grain's copy has acknowledged the item


def violations(calls, final_items, may_lose_sends):
    """Yields what is wrong with the calls, given the final items of all grains and their copies."""
    for grain in sorted({call.grain for call in calls}):
        own_calls = [call for call in calls if call.grain == grain]
        items = final_items[grain]
        found = list(linearizability.violations(own_calls, items))
        if (copy := final_items.get(grain + "-copy")) is not None:
            if grain.startswith("send"):
                found += _check_copy(items, copy, set(copy if may_lose_sends else items))
            else:
                found += _check_copy(items, copy, {c.id for c in own_calls if c.was_copied})
        yield from (f"{grain}: {line}" for line in found)


def _check_copy(items, copy, required):
    """The `required` items must be in the copy, in order. Others may be late or missing."""
    if len(set(copy)) != len(copy):
        yield "its copy has received an item twice"
    if unstored := set(copy) - set(items):
        yield f"it has sent {min(unstored)} to its copy without storing it"
    elif lost := required - set(copy):
        yield f"{len(lost)} of its messages were lost, beginning with {min(lost)}"
    elif [item for item in copy if item in required] != [i for i in items if i in required]:
        yield "its copy has received its messages in another order"


def recovery_time(calls, fault_time, now):
    """Returns the seconds from a fault until calls were prompt again, or None if they are not yet.

    Failed calls count until they began, because a call may wait for its timeout long after the
    recovery. Slow calls count until they ended.
    """
    recovered = fault_time
    calls = [call for call in calls if call.end > fault_time]
    for call in calls:
        if call.end == math.inf:
            if now - call.start > SLOW_CALL:
                return None
        elif call.status != "ok":
            recovered = max(recovered, call.start)
        elif call.end - call.start > SLOW_CALL:
            recovered = max(recovered, call.end)
    is_steady = any(c.status == "ok" and c.start > recovered + STEADY_PERIOD for c in calls)
    return recovered - fault_time if is_steady else None


def summary(calls):
    """Describes the outcomes of the calls, as in "900 calls; 12 failed with Timeout"."""
    errors = Counter(call.error for call in calls if call.status != "ok")
    failures = ", ".join(f"{count} with {error}" for error, count in errors.most_common())
    return f"{len(calls)} calls; " + (f"failed: {failures}" if errors else "none failed")
