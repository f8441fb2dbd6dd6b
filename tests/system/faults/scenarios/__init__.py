"""The scenarios of the fault lab. Each is a function that injects faults into a running lab.

A `sleep` in a scenario is the duration of a fault. The limit for a recovery is the time that the
manual promises, plus a few seconds for restarts and for a busy machine.
"""

from dataclasses import dataclass
from typing import Callable

from lab import Settings


@dataclass
class Scenario:
    inject: Callable
    settings: Settings


SCENARIOS = {}


def scenario(**settings):
    """Registers the decorated function, with the given fields of `lab.Settings`."""

    def register(function):
        SCENARIOS[function.__name__] = Scenario(function, Settings(**settings))
        return function

    return register


from . import failovers, groups, nodes, overload, partitions, sessions, store  # noqa: E402, F401
from . import tables, transactions  # noqa: E402, F401
