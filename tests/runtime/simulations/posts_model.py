#!/usr/bin/env python3
"""An executable model of docs/internals/posts.md and purge.md. Usage: posts_model.py [SEEDS]

Grains post to each other and to themselves. The network loses, repeats and delays messages without
limit, replaced activations keep running until a commit fails, commits have unknown outcomes, clocks
differ, and rows are purged. Some activations lose all reports, so that queries are needed. Each
broken variant changes one rule, and must be caught. Refusals and crashing handlers are left to
post_workload.cpp.
"""

import random
import sys
from collections import namedtuple

GRAINS, OUTBOX_LIMIT, BATCH, MAX_SKEW, PERIOD = 4, 4, 3, 500, 2100
BROKEN_VARIANTS = [
    "no floor",
    "no horizon",
    "marks are purged",
    "a full grain takes no post",
    "a delivery leaves before its commit",
    "a receipt leaves before its commit",
    "a report leaves before its commit",
    "a report has the number of the post instead of the clock",
    "a report removes a higher mark",
]

Post = namedtuple("Post", "receiver number hops")
# Only the checks use `posted` and `handled`, which therefore outlive a purge.
Row = namedtuple("Row", "clock floor outbox marks posted handled", defaults=(0, 0, (), {}, (), ()))


class Violation(Exception):
    pass


class Activation:
    def __init__(self, world, name):
        self.world, self.name, self.bug = world, name, world.bug
        self.state = self.written = world.rows[name]
        self.skew = world.random.randint(-MAX_SKEW, MAX_SKEW)
        self.loses_reports = world.random.random() < 0.25
        self.held, self.commit_in_flight = [], None
        self.acknowledged, self.owed_reports = set(), []

    def wall(self):
        return self.world.time + self.skew

    def horizon(self):
        return 0 if self.bug == "no horizon" else self.wall() - PERIOD // 2

    def change(self, **fields):
        self.state = self.state._replace(**fields)

    def send(self, to, kind, *content):
        waits = self.state != self.written or self.commit_in_flight
        if self.bug == f"a {kind} leaves before its commit":
            waits = False
        (self.held if waits else self.world.network).append((to, self.name, kind, *content))

    def pending_for(self, receiver):
        posts = [post for post in self.state.outbox if post.receiver == receiver]
        return [post for post in posts if post not in self.acknowledged]

    # -- As a sender

    def post(self, hops):
        number = max(self.state.clock + 1, self.wall())
        new = (Post(self.world.random.randrange(GRAINS), number, hops),)
        self.change(clock=number, outbox=self.state.outbox + new, posted=self.state.posted + new)

    def deliver(self):
        for receiver in range(GRAINS):
            if posts := self.pending_for(receiver)[:BATCH]:
                self.send(receiver, "delivery", self.state.clock, posts)

    def on_receipt(self, receiver, number, wants_report):
        handled = [post for post in self.pending_for(receiver) if post.number <= number]
        self.acknowledged.update(handled)
        if handled and wants_report and not self.loses_reports:
            self.owed_reports.append(handled[-1])

    def on_stale(self, _, floor):
        self.change(clock=max(self.state.clock, floor + 1))

    def clean(self):
        # The runtime begins a write after each turn, so no delivery has an unwritten clock.
        clock = max([self.written.clock] + [m[3] for m in self.held if m[2] == "delivery"])
        self.change(outbox=tuple(p for p in self.state.outbox if p not in self.acknowledged))
        for post in self.owed_reports:
            if self.bug == "a report has the number of the post instead of the clock":
                clock = post.number
            self.send(post.receiver, "report", post.number + 1, clock)
        self.acknowledged, self.owed_reports = set(), []

    def on_query(self, receiver):
        self.clean()
        numbers = [post.number for post in self.pending_for(receiver)]
        self.send(receiver, "report", min(numbers, default=self.state.clock + 1), self.state.clock)

    # -- As a receiver

    def is_too_full_for(self, post):
        outbox = self.state.outbox
        return len(outbox) >= OUTBOX_LIMIT and (
            post.number > outbox[0].number or self.bug == "a full grain takes no post"
        )

    def on_delivery(self, sender, clock, posts):
        floor = max(0 if self.bug == "no floor" else self.state.floor, self.horizon())
        if sender not in self.state.marks and clock <= floor:
            return self.send(sender, "stale", max(floor, self.wall()))
        for post in posts:
            if post.number <= self.state.marks.get(sender, 0):
                continue
            if self.is_too_full_for(posts[0]):
                break
            self.change(
                clock=max(self.state.clock, post.number),
                marks={**self.state.marks, sender: post.number},
                handled=self.state.handled + ((sender, post),),
            )
            if post.hops:
                self.post(post.hops - 1)
        self.send(sender, "receipt", self.state.marks.get(sender, 0), not self.loses_reports)

    def query(self):
        for sender, mark in self.state.marks.items():
            row = self.world.rows[sender]
            if row.clock >= mark:
                self.send(sender, "query")
            elif not row.outbox and mark <= self.wall() - PERIOD // 2:  # the row was purged
                self.on_report(sender, mark + 1, row.clock)

    def on_report(self, sender, oldest, clock):
        marks = dict(self.state.marks)
        if marks.pop(sender, oldest) < oldest or self.bug == "a report removes a higher mark":
            self.change(marks=marks, floor=max(self.state.floor, clock, self.horizon()))

    # -- The store

    def commit(self, is_outcome_unknown):
        world = self.world
        if not self.commit_in_flight:
            if self.state != self.written:
                self.written = self.state
                self.commit_in_flight, self.held = (self.state, self.held), []
            return
        (row, effects), self.commit_in_flight = self.commit_in_flight, None
        if world.owners[self.name] is not self:
            return world.activations.remove(self)
        world.rows[self.name], world.stored_at[self.name] = row, self.wall()
        world.check(self.name)
        if is_outcome_unknown:
            world.activations.remove(self)
            return world.activate(self.name)
        world.network += effects
        if self.state == self.written:
            world.network += self.held
            self.held = []

    def purge(self):
        world, row = self.world, self.world.rows[self.name]
        is_old = max(world.stored_at[self.name], row.clock, row.floor) + PERIOD <= self.wall()
        if is_old and not row.outbox and (not row.marks or self.bug == "marks are purged"):
            world.rows[self.name] = Row(posted=row.posted, handled=row.handled)
            world.activate(self.name)


class World:
    def __init__(self, seed, bug):
        self.random, self.bug, self.time = random.Random(seed), bug, 10 * PERIOD
        self.rows, self.stored_at, self.owners = [Row()] * GRAINS, [0] * GRAINS, [None] * GRAINS
        self.network, self.copies, self.activations = [], [], []
        for name in range(GRAINS):
            self.activate(name)

    def activate(self, name):
        self.owners[name] = Activation(self, name)
        self.activations.append(self.owners[name])

    def check(self, receiver, is_complete=False):
        for sender in range(GRAINS):
            handled = [post for origin, post in self.rows[receiver].handled if origin == sender]
            posted = [post for post in self.rows[sender].posted if post.receiver == receiver]
            if handled != (posted if is_complete else posted[: len(handled)]):
                raise Violation("a post was repeated, lost, invented or overtaken")

    def transmit(self, has_faults):
        chance = self.random.random
        source = self.copies if has_faults and chance() < 0.15 else self.network
        if not source:
            return
        message = source.pop(self.random.randrange(len(source)) if has_faults else 0)
        if has_faults and chance() < 0.2:
            self.copies.append(message)
        if not has_faults or chance() > 0.1:
            to, sender, kind, *content = message
            grain = self.random.choice([a for a in self.activations if a.name == to])
            getattr(grain, "on_" + kind)(sender, *content)

    def step(self, has_faults):
        self.time += 1
        grain, dice = self.random.choice(self.activations), self.random.random()
        if dice < 0.55:
            self.transmit(has_faults)
        elif dice < 0.8:
            grain.commit(has_faults and self.random.random() < 0.05)
        elif dice < 0.87:
            grain.clean()
        elif dice < 0.95:
            if len(self.network) < 30:
                (grain.deliver if dice < 0.94 else grain.query)()
        elif has_faults and dice < 0.99:
            if len(grain.state.outbox) < OUTBOX_LIMIT:
                grain.post(self.random.randrange(3))
        elif has_faults:
            if self.random.random() < 0.5 or len(self.activations) > 2 * GRAINS:
                self.activations.remove(grain)
            self.activate(grain.name)

    def let_period_pass(self):
        self.time += 2 * PERIOD
        for owner in self.random.sample(self.owners, GRAINS // 2):
            owner.purge()

    def settle(self):
        self.activations = list(self.owners)
        for _ in range(400):
            for _ in range(100):
                self.step(has_faults=False)
            states = self.rows + [owner.state for owner in self.owners]
            if not any(state.outbox or state.marks for state in states):
                return
        raise Violation("an outbox or a mark is stuck")

    def run(self):
        for _ in range(2):
            for _ in range(3):
                for _ in range(500):
                    self.step(has_faults=True)
                self.let_period_pass()
            self.settle()
            self.let_period_pass()
        self.network += self.copies
        self.settle()
        for name in range(GRAINS):
            self.check(name, is_complete=True)


def find_violation(bug, seeds):
    for seed in range(seeds):
        try:
            World(seed, bug).run()
        except Violation as violation:
            return f"{violation} with seed {seed}"
    return None


def main():
    if violation := find_violation(None, int(sys.argv[1]) if len(sys.argv) > 1 else 30):
        sys.exit(f"as designed: {violation}")
    for bug in BROKEN_VARIANTS:
        violation = find_violation(bug, 300)
        if not violation:
            sys.exit(f"the variant '{bug}' was not caught")
        print(f"{bug}: {violation}")


main()
