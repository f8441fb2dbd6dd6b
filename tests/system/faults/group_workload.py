"""Publishes to groups through every node at a steady rate, and judges what the members heard."""

import itertools
import threading
import time

from processes import wait_until

# With this many groups, each node is almost certainly the home of some.
GROUPS = [f"group-{number}" for number in range(12)]
PUBLISH_INTERVAL = 0.02  # seconds
GAP = "gap"


def violations(published, heard):
    """Yields what is wrong in one group.

    `published` maps each node that has stayed a member to the items that it accepted, in order.
    `heard` maps each node to the items and gaps that its member received.
    """
    for node, events in heard.items():
        items = [event for event in events if event != GAP]
        if len(set(items)) != len(items):
            yield f"{node} has heard an item twice"
        for own_items in published.values():
            yield from (f"{node} {problem}" for problem in _check_publisher(own_items, events))
    for (one, first), (other, second) in itertools.combinations(heard.items(), 2):
        shared = set(first) & set(second) - {GAP}
        if [item for item in first if item in shared] != [i for i in second if i in shared]:
            yield f"{one} and {other} have heard the items in different orders"


def _check_publisher(items, events):
    positions = {item: position for position, item in enumerate(items)}
    expected, may_skip = 0, False
    for event in events:
        if event == GAP:
            may_skip = True
        elif (position := positions.get(event)) is not None:
            if position < expected:
                yield f"has heard {event} after a later item of the same publisher"
            elif position > expected and not may_skip:
                yield f"has missed {items[expected]} without a gap"
            expected, may_skip = position + 1, False
    if expected < len(items) and not may_skip:
        yield f"has missed {items[expected]} without a gap"


class GroupWorkload:
    """Joins every group on every node, and publishes from its construction until `finish`."""

    def __init__(self, lab, nodes):
        self._lab = lab
        self._published = {group: {node: [] for node in nodes} for group in GROUPS}
        self._numbers = itertools.count(1)
        self._is_stopping = False
        for node in nodes:
            self.join(node)
        self._await_presence(nodes)
        self._threads = [
            threading.Thread(target=self._publish, args=[node], daemon=True) for node in nodes
        ]
        for thread in self._threads:
            thread.start()

    def join(self, node):
        for group in GROUPS:
            has_joined = self._lab.succeeds(node, f"/group/{group}/join/{node}")
            self._lab.expect(has_joined, f"{node} cannot join {group}")

    def expect_presence(self, nodes, event, within):
        """Waits until exactly these nodes are present for each other, and records the time."""
        self._await_presence(nodes)
        self._lab.record_recovery(f"{event} (presence)", within)

    def await_more_items(self, node):
        """Waits until the node's member of every group has heard a further event."""
        for group in GROUPS:
            expected = len(self._read(node, group, "heard")) + 1
            wait_until(
                lambda: len(self._read(node, group, "heard")) >= expected,
                f"{node} hears more items in {group}",
            )

    def finish(self, publishers, members):
        """Ends the workload. The members must have been in the groups since its beginning."""
        self._is_stopping = True
        for thread in self._threads:
            thread.join()
        # The last items may still be on their way, so only a lasting violation counts.
        for _ in range(5):
            found = [
                f"{group}: {problem}"
                for group in GROUPS
                for problem in violations(
                    {node: self._published[group][node] for node in publishers},
                    {node: self._read(node, group, "heard") for node in members},
                )
            ]
            if not found:
                break
            time.sleep(1)
        self._lab.expect(not found, "; ".join(found[:5]))
        heard = [self._read(members[0], group, "heard") for group in GROUPS]
        gaps = sum(events.count(GAP) for events in heard)
        items = sum(map(len, heard)) - gaps
        self._lab.expect(items > 0, "no item was heard")
        print(f"  the members on {members[0]} have heard {items} items and {gaps} gaps")

    def _read(self, node, group, what):
        return self._lab.call(node, f"/group/{group}/{what}/-").split()[1:]

    def _await_presence(self, nodes):
        for node, group in itertools.product(nodes, GROUPS):
            wait_until(
                lambda: self._read(node, group, "present") == sorted(nodes),
                f"{node} sees exactly {nodes} in {group}",
            )

    def _publish(self, node):
        for group in itertools.cycle(GROUPS):
            if self._is_stopping:
                break
            item = str(next(self._numbers))
            if self._lab.succeeds(node, f"/group/{group}/publish/{item}"):
                self._published[group][node].append(item)
            time.sleep(PUBLISH_INTERVAL)
