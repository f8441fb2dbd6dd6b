#!/usr/bin/env python3
"""An executable model of the lookup in docs/internals/migration.md. Usage: claims_model.py [SEEDS]

Nodes claim the row of one grain, either after reading it or blindly. A request to the store runs at
any later time, and again later if its outcome is unknown. Meanwhile members join, lose their leases
and their locks, and are removed and forgotten. Processes outside the cluster take the row, the row
is deleted, and a failover loses the last commits. Each broken variant changes one rule, and must be
caught.

The model assumes what docs/internals/membership.md shows: a removed member has no lease, and a node
with a lease knows every live member.
"""

import itertools
import random
import sys
from collections import namedtuple

NODES, STEPS = 3, 400
BROKEN_VARIANTS = [
    "a blind claim takes from every owner that the view does not list as live",
    "a blind claim takes from every unlisted owner whose lock is free",
    "a blind claim takes from an outsider without testing its lock",
    "a blind claim is for the id that the node has when the claim runs",
    "a blind claim crosses a failover",
    "the row is judged by the view from before the claim",
    "the row is judged without a lease",
]

Row = namedtuple("Row", "owner epoch")
NO_ROW = Row(0, 0)


class Violation(Exception):
    pass


class Node:
    def __init__(self, world):
        self.world, self.bug = world, world.bug
        self.renew()

    def renew(self):
        """Drops the grain and takes a new id, which has yet to join."""
        self.id = next(self.world.ids)
        self.view, self.outsiders = {}, set()  # a view maps each id to whether it is live
        self.has_lease = self.has_joined = self.is_looking = False
        self.hosted = None

    def join(self):
        if self.has_joined:
            return
        self.has_joined = self.world.view[self.id] = True
        for node in self.world.nodes:
            if node.has_lease:
                node.view[self.id] = True

    def read_view(self):
        if self.world.view.get(self.id):
            self.view, self.has_lease = dict(self.world.view), True
        elif self.has_joined:
            self.renew()

    def lose_lease(self):
        self.has_lease = False

    def deactivate(self):
        self.hosted = None

    def look_up(self):
        if self.hosted or self.is_looking or not self.has_joined:
            return
        self.is_looking = True
        if self.has_lease:
            self.claim_blindly()
        else:
            self.request(lambda: None)

    def claim_blindly(self):
        world, view, outsiders, to = self.world, dict(self.view), set(self.outsiders), self.id

        def is_vacant(owner):
            if self.bug == BROKEN_VARIANTS[0]:
                return not view.get(owner) and owner not in world.outsiders
            if owner in view:
                return not view[owner]
            if owner in outsiders and self.bug == BROKEN_VARIANTS[2]:
                return True
            is_listed = owner in outsiders or self.bug == BROKEN_VARIANTS[1]
            return owner == 0 or (is_listed and owner not in world.locks)

        def claim():
            if is_vacant(world.row.owner):
                world.give_row(self.id if self.bug == BROKEN_VARIANTS[3] else to)

        self.request(claim, crosses_failover=self.bug == BROKEN_VARIANTS[4])

    def request(self, change, crosses_failover=False):
        """Sends a request that runs `change` and then returns the row."""
        world, sender, view, timeline = self.world, self.id, dict(self.view), self.world.timeline
        is_unknown = world.random.random() < 0.2

        def run():
            if timeline == world.timeline or crosses_failover:
                change()
            row = world.row
            if not is_unknown:
                world.pending.append(lambda: self.id == sender and self.on_row(row, view, timeline))

        world.pending.append(run)
        if is_unknown:  # the next lookup can overtake the request
            self.is_looking = False

    def on_row(self, row, former_view, timeline):
        world = self.world
        view = former_view if self.bug == BROKEN_VARIANTS[5] else self.view
        may_judge = self.has_lease or self.bug == BROKEN_VARIANTS[6]
        if timeline != world.timeline or view.get(row.owner) or not may_judge:
            self.is_looking = False
            if row.owner == self.id and timeline == world.timeline:
                self.hosted = row
            return
        is_outsider = row.owner not in view
        if is_outsider and row.owner != 0:
            self.outsiders.add(row.owner)
        to = world.random.choice([self.id] + [member for member in view if view[member]])

        def claim():
            if world.row == row and not (is_outsider and row.owner in world.locks):
                world.give_row(to)

        self.request(claim)


class World:
    def __init__(self, seed, bug):
        self.random, self.bug, self.ids = random.Random(seed), bug, itertools.count(1)
        self.view, self.row, self.timeline = {}, NO_ROW, 1
        self.standby = ({}, NO_ROW)
        self.locks, self.outsiders, self.pending = set(), [], []
        self.nodes = [Node(self) for _ in range(NODES)]

    def give_row(self, to):
        owner = self.row.owner
        if self.view.get(owner):
            raise Violation("the row is taken from a live member")
        if owner in self.outsiders and owner in self.locks:
            raise Violation("the row is taken from a process that holds its lock")
        self.row = Row(to, self.row.epoch + 1)

    def deliver(self):
        if self.pending:
            self.pending.pop(self.random.randrange(len(self.pending)))()

    def toggle_lock(self):
        """A process loses its session and opens another, whether or not it has a lease."""
        self.locks ^= {self.random.choice([node.id for node in self.nodes] + self.outsiders[-1:])}

    def remove_member(self):
        serving = {node.id for node in self.nodes if node.has_lease}
        if members := [one for one in self.view if self.view[one] and one not in serving]:
            self.view[self.random.choice(members)] = False

    def forget_members(self):
        self.view = {member: True for member in self.view if self.view[member]}

    def start_outsider(self):
        if not self.view.get(self.row.owner) and self.row.owner not in self.locks:
            self.outsiders.append(next(self.ids))
            self.give_row(self.outsiders[-1])
            self.locks.add(self.row.owner)

    def delete_row(self):
        if not any(node.id == self.row.owner and (node.hosted or node.is_looking)
                   for node in self.nodes):
            self.row = NO_ROW

    def replicate(self):
        self.standby = (dict(self.view), self.row)

    def fail_over(self):
        """A node continues only if it has a lease, and the new primary has all that it knows."""
        self.timeline += 1
        self.view, self.row = dict(self.standby[0]), self.standby[1]
        for node in self.nodes:
            if not node.has_lease or node.view != self.view or node.hosted not in (None, self.row):
                node.renew()

    def run(self):
        """Returns the number of steps in which a node could reply."""
        of_node = {Node.join: 4, Node.read_view: 8, Node.lose_lease: 3, Node.deactivate: 1,
                   Node.look_up: 10, Node.renew: 3}
        of_world = {World.deliver: 20, World.toggle_lock: 3, World.remove_member: 5,
                    World.forget_members: 1, World.start_outsider: 0.3, World.delete_row: 1,
                    World.replicate: 1, World.fail_over: 0.5}
        weights, served = of_node | of_world, 0
        for step in self.random.choices(list(weights), list(weights.values()), k=STEPS):
            step(self.random.choice(self.nodes) if step in of_node else self)
            replying = [node for node in self.nodes if node.hosted and node.has_lease]
            if len(replying) > 1 or any(node.hosted != self.row for node in replying):
                raise Violation("a node replies for a grain that it does not own")
            served += len(replying)
        return served


def first_violation(bug, seeds):
    for seed in range(seeds):
        try:
            World(seed, bug).run()
        except Violation as violation:
            return f"seed {seed}: {violation}"
    return None


def main():
    seeds = int(sys.argv[1]) if sys.argv[1:] else 500
    if violation := first_violation(None, seeds):
        sys.exit(violation)
    if sum(World(seed, None).run() for seed in range(50)) < 50 * STEPS / 20:
        sys.exit("the grain is seldom served")
    for bug in BROKEN_VARIANTS:
        violation = first_violation(bug, 5000)
        print(f"{bug}: {violation}")
        if not violation:
            sys.exit("this broken variant was not caught")


main()
