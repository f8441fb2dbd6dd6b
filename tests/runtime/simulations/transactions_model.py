#!/usr/bin/env python3
"""An executable model of docs/internals/transactions.md. Usage: transactions_model.py [SEEDS]

Four grains on three nodes each hold a list. A keyed call appends to one list, and enlists up to two
other grains, which append, only read, refuse, or enlist a further grain. Plain reads run beside
them. Messages and store requests are lost or delayed without limit, but never doubled. Results of
the store are lost, activations crash, evicted nodes keep writing, and a standby that lacks commits
takes over. Every third seed has no faults and no timers, so that a deadlock shows as work that
never ends. Each broken variant changes one rule, and must be caught. Posts, handlers that wait,
migration, change logs, the purge and upgrades are left to `sim_grains --transactions`.
"""

import graphlib
import itertools
import random
import sys
from collections import namedtuple

WRITE_BACK = "nodes write back what a failover has lost"
# Each variant has a seed that catches it, which saves the search.
BROKEN_VARIANTS = {
    "a read passes a held grain": 3,
    "every request waits": 2,
    "the key is stored after the commit": 1,
    "effects leave before the commit": 0,
    "a write is handed over before earlier ones are stored": 21,
    "an unchanged grain hands over no write": 4,
    "nodes keep their grains after a failover": 2,
    "a timeout undoes the turn": 7,
    "settling only reads": 1,
    "settling always undoes": 1,
    "an aborted turn is not undone": 0,
    "merging keeps only the last guests": 2,
    "an activation ends while it is held": 7,
    "a guest is checked by its etag alone": 44,
    "each row succeeds or fails alone": 2,
    "a late request is committed without its initiator": 16,
    "any hold takes a returning request": 305,
    WRITE_BACK: 8,
}

Row = namedtuple("Row", "owner epoch etag write_id state")
State = namedtuple("State", "items replies")  # Each reply is a key with its outcome.
Write = namedtuple("Write", "name owner epoch etag write_id state")
Part = namedtuple("Part", "grain action more")  # It may "append", "read" or "refuse".
Call = namedtuple("Call", "key age parts")  # Its first part is the initiator's.
Request = namedtuple("Request", "age attempt parts writes sender")


class Violation(Exception):
    pass


class Node:
    def __init__(self, world):
        self.id, self.timeline, self.has_lease = next(world.ids), world.timeline, True
        self.grains, self.written = {}, []


class Turns:
    """One commit: the grain's state, the writes of other grains, and the effects that wait."""

    def __init__(self):
        self.state, self.guests, self.effects, self.write_id = None, (), [], None


class Activation:
    def __init__(self, world, node, name, row):
        self.world, self.node, self.name, self.bug = world, node, name, world.bug
        self.epoch, self.etag, self.state = row.epoch, row.etag, row.state
        self.flight = self.next = self.hold = None
        self.calls, self.requests, self.prefers_call, self.has_ended = [], [], False, False

    # -- turns
    def run(self):
        while not self.has_ended:
            if self.hold and self.bug == "a read passes a held grain":
                for call in [one for one in self.calls if not one.parts]:
                    self.calls.remove(call)
                    self.release([("read", call.key, self.name, self.state.items)])
            for request in list(self.requests):
                if self.has_returned(request):
                    self.commit_returned(request)
            if self.hold:
                return self.turn_back_younger()
            self.prefers_call = bool(self.calls) and not self.prefers_call  # The queues alternate.
            if self.requests and not self.prefers_call:
                self.requests.sort(key=lambda one: one.age)
                self.take_request(self.requests.pop(0))
            elif self.calls:
                self.take_call(self.calls.pop(0))
            else:
                return

    def turn_back_younger(self):
        """Follows the rule of wait-die."""
        for request in list(self.requests):
            if request.attempt == self.hold.attempt:
                outcome = "refused"  # the error Deadlock
            elif request.age >= self.hold.age and self.bug != "every request waits":
                outcome = "again"
            else:
                continue
            self.requests.remove(request)
            self.release([self.reply_to(request, outcome)])

    def take_call(self, call):
        if not call.parts:
            return self.add([("read", call.key, self.name, self.state.items)])
        known = dict(self.state.replies).get(call.key)
        if known:
            return self.add([("reply", call.key, known)])
        number = next(self.world.ids)
        call = call._replace(age=call.age or number)  # The age counts from the first run.
        self.handle(Request(call.age, (call.key, number), call.parts, (), None), call)

    def take_request(self, request):
        if request.parts[0].action != "commit":
            return self.handle(request, None)
        if self.bug == "a late request is committed without its initiator":
            return self.add([self.reply_to(request, "done")], self.state, request.writes)
        self.release([self.reply_to(request, "again")])  # Its hold has ended.

    def has_returned(self, request):
        return (
            self.hold
            and (self.hold.keeps_write or self.bug == "any hold takes a returning request")
            and (request.attempt, request.parts[0].action) == (self.hold.attempt, "commit")
        )

    def commit_returned(self, request):
        hold, self.hold = self.hold, None
        self.requests.remove(request)
        self.add(hold.effects + [self.reply_to(request, "done")], self.state, request.writes)

    def handle(self, request, call):
        (part, *rest), before = request.parts, self.state
        self.world.seen.setdefault(request.attempt, {})[self.name] = (part.action, before.items)
        if part.action == "refuse":
            return self.refuse(request, call)
        effects, rest = [("sent", request.attempt)], part.more + tuple(rest)
        if part.action == "append":
            self.state = self.state._replace(items=before.items + (request.attempt,))
        if call and self.bug != "the key is stored after the commit":
            self.store_reply(call, "done")
        effects.append(("reply", call.key, "done") if call else self.reply_to(request, "done"))
        if self.bug == "effects leave before the commit":
            self.release([effects.pop(0)])
        if not rest:
            return self.add(effects, self.state, request.writes)  # The last one commits.
        hold = self.hold = Turns()
        hold.age, hold.attempt, hold.request, hold.call = (
            request.age,
            request.attempt,
            request,
            call,
        )
        hold.before, hold.rest, hold.effects = before, rest, effects
        hold.is_settling = hold.writes = False
        hold.keeps_write = bool(call and (self.calls or self.flight))
        if hold.keeps_write:  # A busy initiator is also the last stop.
            self.forward(rest + (Part(self.name, "commit", ()),), ())
        elif not self.flight or self.bug == "a write is handed over before earlier ones are stored":
            self.hand_over()

    def store_reply(self, call, outcome):
        self.state = self.state._replace(replies=self.state.replies + ((call.key, outcome),))

    def refuse(self, request, call):
        if not call:
            return self.add([self.reply_to(request, "refused")])
        self.store_reply(call, "refused")
        self.add([("reply", call.key, "refused")], self.state)

    def reply_to(self, request, outcome):
        return ("outcome", request.sender, request.attempt, outcome)

    # -- the hold
    def hand_over(self):
        hold = self.hold
        hold.write_id = next(self.world.ids)
        own = (self.write(self.etag + bool(self.flight), hold.write_id, self.state),)
        hold.writes = not (
            self.state == hold.before and self.bug == "an unchanged grain hands over no write"
        )
        self.forward(hold.rest, hold.request.writes + own * hold.writes)

    def forward(self, parts, writes):
        request = Request(self.hold.age, self.hold.attempt, parts, writes, self)
        if self.node.has_lease:
            self.world.send(lambda: self.world.deliver(parts[0].grain, "requests", request))

    def on_reply(self, attempt, outcome):
        hold = self.hold
        if self.has_ended or not hold or hold.attempt != attempt or hold.is_settling:
            return
        if outcome == "done" and hold.writes:
            self.node.written.append(self.write(self.etag, hold.write_id, self.state))
            self.etag += 1
        self.end_hold(outcome)

    def on_hold_limit(self):
        if self.hold.keeps_write:
            return self.end_hold("again")
        if self.hold.write_id is None or self.hold.is_settling:
            return
        self.end_hold("again") if self.bug == "a timeout undoes the turn" else self.settle()

    def settle(self):
        """Rewrites the row as it is, so that the write that was handed over has won or cannot."""
        hold, hold.is_settling = self.hold, True

        def on_read(row):
            if row is None:
                return self.store("read", self.name, on_read)
            if (row.owner, row.epoch) != (self.node.id, self.epoch):
                return self.end()
            if self.bug == "settling only reads":
                return on_rewritten(row, row.etag)
            self.store(
                "commit",
                (self.write(row.etag, row.write_id, row.state),),
                lambda status: on_rewritten(row, row.etag + 1)
                if status == "done"
                else on_read(None),
            )

        def on_rewritten(row, etag):
            self.etag = etag
            self.node.written.append(self.write(etag - 1, row.write_id, row.state))
            is_stored = row.write_id == hold.write_id and self.bug != "settling always undoes"
            self.end_hold("done" if is_stored else "again")

        on_read(None)

    def end_hold(self, outcome):
        hold, self.hold = self.hold, None
        if outcome == "done":
            if hold.call and self.bug == "the key is stored after the commit":
                self.store_reply(hold.call, "done")
                self.add([], self.state)
            self.release(hold.effects)
        else:
            if self.bug != "an aborted turn is not undone":
                self.state = hold.before
            if outcome == "refused":
                self.refuse(hold.request, hold.call)
            elif not hold.call:
                self.release([self.reply_to(hold.request, "again")])
            else:
                self.world.pause(lambda: (self.calls.insert(0, hold.call), self.run()))
        self.run()

    # -- commits, as CommitQueue makes them
    def write(self, etag, write_id, state):
        return Write(self.name, self.node.id, self.epoch, etag, write_id, state)

    def add(self, effects, state=None, guests=()):
        if state is None and not self.flight:
            return self.release(effects)
        if state is None:
            return (self.next or self.flight).effects.extend(effects)
        turns = self.next = self.next or Turns()
        if self.bug == "merging keeps only the last guests":
            turns.guests = ()
        turns.state, turns.guests = state, turns.guests + guests
        turns.effects += effects
        if not self.flight:
            self.begin_commit()

    def begin_commit(self):
        turns, self.next = self.next, None
        self.flight, turns.write_id = turns, next(self.world.ids)
        writes = (self.write(self.etag, turns.write_id, turns.state),) + turns.guests

        def on_result(status):
            if status == "done":
                return on_stored()
            self.store("read", self.name, lambda row: on_read(row, status))

        def on_read(row, status):
            if row is None:
                on_result(status)
            elif row.write_id == turns.write_id:
                on_stored()
            elif status == "conflict":
                self.end()
            else:
                self.store("commit", writes, on_result)

        def on_stored():
            self.etag, self.flight = self.etag + 1, None
            self.node.written.append(writes[0])
            self.release(turns.effects)
            if self.next:
                self.begin_commit()
            elif self.hold and not self.hold.keeps_write and not self.hold.write_id:
                self.hand_over()

        self.store("commit", writes, on_result)

    def store(self, operation, argument, done):
        self.world.use_store(
            self.node, operation, argument, lambda result: self.has_ended or done(result)
        )

    def release(self, effects):
        for effect in effects if self.node.has_lease else ():
            if effect[0] == "outcome":
                self.world.send(lambda e=effect: e[1].on_reply(*e[2:]))
            else:
                self.world.observe(self.node.timeline, *effect)

    def crash(self):
        if not self.flight and (not self.hold or self.bug == "an activation ends while it is held"):
            self.end()

    def end(self):
        self.has_ended = True
        self.node.grains.pop(self.name, None)


class World:
    def __init__(self, seed, bug):
        self.random, self.bug = random.Random(seed), bug
        self.ids, self.timeline, self.last_loss, self.time = itertools.count(1), 0, 0, 0
        self.rows = {name: Row(0, 0, 0, 0, State((), ())) for name in range(4)}
        self.standby, self.loss_rate = [], 0
        self.nodes, self.evicted = [Node(self) for _ in range(3)], []
        self.events = []
        self.calls, self.seen, self.results, self.sent = {}, {}, {}, []
        self.begun = {}

    def is_lost(self):
        return self.loss_rate and self.random.random() < self.loss_rate

    def send(self, event):
        self.is_lost() or self.events.append(event)

    def pause(self, event):
        self.events.append(event)

    def deliver(self, name, queue, item):
        row = self.rows[name]
        node = next((node for node in self.nodes if node.id == row.owner), None)
        if not node:
            node = self.random.choice(self.nodes)
            if node.timeline != self.timeline:
                return
            row = self.rows[name] = row._replace(owner=node.id, epoch=row.epoch + 1)
            self.standby.clear()  # Lost claims are the membership's subject.
        if name not in node.grains:
            if node.timeline != self.timeline:
                return
            node.grains[name] = Activation(self, node, name, row)
        getattr(node.grains[name], queue).append(item)
        node.grains[name].run()

    def use_store(self, node, operation, argument, done):
        timeline, failure = node.timeline, "unknown" if operation == "commit" else None

        def execute(report):
            if timeline != self.timeline:
                return self.events.append(lambda: report(failure))
            result = self.rows[argument] if operation == "read" else self.commit(node, argument)
            self.events.append(lambda: report(result if node.timeline == timeline else failure))

        if self.is_lost():  # The request may still run, at any later time.
            self.events.append(lambda: done(failure))
            self.send(lambda: execute(lambda _: None))
        else:
            self.events.append(lambda: execute(done))

    def commit(self, node, writes):
        def matches(write):
            return self.rows[write.name][:3] == (write.owner, write.epoch, write.etag) or (
                self.bug == "a guest is checked by its etag alone"
                and write is not writes[0]
                and self.rows[write.name].etag == write.etag
            )

        if self.bug == "each row succeeds or fails alone" and matches(writes[0]):
            writes = tuple(filter(matches, writes))
        if not all(map(matches, writes)):
            return "conflict"
        self.standby = self.standby[-5:] + [dict(self.rows)] if node.has_lease else []
        for write in writes:
            self.rows[write.name] = self.rows[write.name]._replace(
                etag=write.etag + 1, write_id=write.write_id, state=write.state
            )
        return "done"

    def evict(self, node):
        node.has_lease = False
        self.evicted.append(node)
        self.nodes[self.nodes.index(node)] = Node(self)

    def fail_over(self):
        if not self.standby or any(node.timeline != self.timeline for node in self.nodes):
            return
        self.rows, self.standby = self.random.choice(self.standby), []
        self.timeline = self.last_loss = self.timeline + 1
        for node in self.nodes:
            if self.bug == WRITE_BACK:
                self.write_back(node)
            elif self.bug == "nodes keep their grains after a failover":
                node.timeline = self.timeline
            else:
                self.events.append(lambda node=node: node.has_lease and self.evict(node))

    def write_back(self, node):
        """Restores the rows of one node. Here that takes no time, and no node dies."""
        node.timeline = self.timeline
        for write in node.written:
            if write.etag >= self.rows[write.name].etag:
                self.rows[write.name] = self.rows[write.name]._replace(
                    etag=write.etag + 1, write_id=write.write_id, state=write.state
                )

    def observe(self, timeline, kind, *details):
        if kind == "sent":
            return self.sent.append((timeline, details[0]))
        self.results.setdefault(details[0], []).append((timeline, self.time, details[1:]))

    def call(self, key):
        name, parts = self.calls[key]
        call = Call(key, None, parts)
        self.begun.setdefault(key, self.time)
        self.send(lambda: self.deliver(name, "calls", call))

    def new_call(self):
        pick = lambda: self.random.choice(["append"] * 6 + ["read"] * 3 + ["refuse"])
        names = self.random.sample(range(4), self.random.choice([0, 1, 2, 2, 2, 3, 3]))
        parts = [Part(name, pick() if place else "append", ()) for place, name in enumerate(names)]
        if len(parts) == 3 and self.random.random() < 0.3:
            parts[1:] = [parts[1]._replace(more=(parts[2],))]
        if len(parts) == 2 and self.random.random() < 0.05:
            parts.append(parts[0])
        key = len(self.calls)
        self.calls[key] = (names[0] if names else self.random.randrange(4), tuple(parts))
        self.call(key)

    def activations(self):
        return [one for node in self.nodes + self.evicted for one in node.grains.values()]

    def open_calls(self):
        return [key for key in self.calls if key not in self.results]

    def step(self):
        self.time += 1
        if self.events:
            self.events.pop(self.random.randrange(len(self.events)))()

    def fault(self, has_failovers):
        dice, grains = self.random.random(), self.activations()
        held = [grain for grain in grains if grain.hold]
        if dice < 0.05 and held:
            self.random.choice(held).on_hold_limit()
        elif 0.05 < dice < 0.07 and grains:
            self.random.choice(grains).crash()
        elif 0.07 < dice < 0.08 and self.bug != WRITE_BACK:
            self.evict(self.random.choice(self.nodes))
        elif 0.08 < dice < 0.10 and has_failovers:
            self.fail_over()
        elif 0.10 < dice < 0.14 and self.calls:
            self.call(self.random.choice(list(self.calls)))

    def run(self, seed):
        has_faults = seed % 3 != 0
        self.loss_rate = 0.06 * has_faults
        for _ in range(450):
            if len(self.calls) < 30 and self.random.random() < 0.07:
                self.new_call()
            if has_faults:
                self.fault(seed % 3 == 2)
            self.step()
        self.loss_rate = 0
        for _ in range(8):
            for grain in self.activations() if has_faults else ():
                if grain.hold:
                    grain.on_hold_limit()
            for key in self.open_calls() if has_faults else ():
                self.call(key)
            for _ in range(3000):
                if self.events:
                    self.step()
            if not self.open_calls() and not any(
                one.hold for node in self.nodes for one in node.grains.values()
            ):
                return self.check()
        raise Violation("a call never ends")

    def check(self):
        """Exempts what was observed before a failover that has lost commits."""
        final = {name: row.state.items for name, row in self.rows.items()}
        stored = {attempt for items in final.values() for attempt in items}
        by_key = {key: (key, number) for key, number in stored}
        if len(by_key) < len(stored):
            raise Violation("a key has run twice")
        if any(
            attempt not in stored for timeline, attempt in self.sent if timeline >= self.last_loss
        ):
            raise Violation("an effect of an undone turn has left")
        order, spans = graphlib.TopologicalSorter(), []

        def place(actor, name, seen):
            if final[name][: len(seen)] != seen:
                raise Violation("a turn saw a state that was never stored")
            if seen:
                order.add(actor, seen[-1])
            for later in final[name][len(seen) :][:1]:
                if later != actor:
                    order.add(later, actor)

        flat = lambda parts: [one for part in parts for one in [part] + flat(part.more)]
        for key, attempt in by_key.items():
            for part in flat(self.calls[key][1]):
                if part.action == "refuse" or final[part.grain].count(attempt) != (
                    part.action == "append"
                ):
                    raise Violation("a transaction is torn")
                place(attempt, part.grain, self.seen[attempt][part.grain][1])
        for key, results in self.results.items():
            for timeline, time, outcome in results:
                if timeline < self.last_loss:
                    continue
                if len(outcome) == 2:
                    spans.append((("read", len(spans)), self.begun[key], time))
                    place(spans[-1][0], *outcome)
                elif (outcome[0] == "done") != (key in by_key):
                    raise Violation("a reply is wrong")
                elif key in by_key:
                    spans.append((by_key[key], self.begun[key], time))
        for (first, _, end), (second, begin, _) in itertools.permutations(spans, 2):
            if end < begin:
                order.add(second, first)
        try:
            order.prepare()
        except graphlib.CycleError:
            raise Violation("no serial order explains the history") from None


def find_violation(bug, seeds):
    for seed in seeds:
        try:
            World(seed, bug).run(seed)
        except Violation as violation:
            return f"{violation} with seed {seed}"
    return None


def main():
    if violation := find_violation(None, range(int(sys.argv[1]) if len(sys.argv) > 1 else 30)):
        sys.exit(f"as designed: {violation}")
    for bug, known_seed in BROKEN_VARIANTS.items():
        violation = find_violation(bug, [known_seed, *range(5000)])
        if not violation:
            sys.exit(f"the variant '{bug}' was not caught")
        print(f"{bug}: {violation}")


main()
