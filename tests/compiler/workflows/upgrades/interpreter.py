"""Runs a resolved workflow, from its start or from a step at which another version has left it.

The interpreter knows nothing about hashes or liveness. It becomes stuck only when it reads a
variable that the instance lacks, or when the version lacks a step or a block of the instance.
"""

from dataclasses import dataclass, field, replace
from typing import NamedTuple

from syntax import DEFERRED, STEPS

MAX_ITERATIONS = 40  # An edit can make a loop endless, and the generated loops are much shorter.

OPERATORS = {
    "mix": lambda a, b: (a * 3 + b) % 97,
    "plus": lambda a, b: a + b,
    "small": lambda a: a % 4,
    "even": lambda a: a % 2 == 0,
    "rare": lambda a: a % 3 == 0,
    "less": lambda a, b: a < b,
    "pair": lambda a, b: (a, b),
    "or_zero": lambda a: a or 0,
    "element": lambda items, index: items[index],
    "len": len,
    "sum": sum,
    **dict.fromkeys(("elements", "try", "do"), lambda a: a),
}


class Exit(Exception):
    """Leaves blocks. The kind is "end", "break", "continue", "return" or "error"."""

    def __init__(self, kind, value=None):
        self.kind, self.value = kind, value


class Halt(Exception):
    """Ends a run at once, without running deferred blocks."""


class Outcome(NamedTuple):
    effects: tuple  # the posts and the steps that have succeeded, with their arguments
    status: str  # "return", "error", "paused", "stuck", "lost" or "endless"
    value: int | str


@dataclass
class Instance:
    inputs: dict
    first_cancelled: float  # the number of the first visit of a step that a cancellation affects
    fields: dict = field(default_factory=dict)
    variables: dict = field(default_factory=dict)
    marks: frozenset = frozenset()  # the steps of the deferred blocks that it has registered
    exits: tuple = ()  # for each deferred block that is running, how its outer block was left
    effects: tuple = ()
    visits: int = 0
    ticks: int = 0
    step: str = None
    kind: str = None  # of the step
    result: tuple = None  # (value, error) of the step, or None if it is still open
    restarts: bool = False  # The next version to run the instance enters the step again.

    def copy(self, **changes):
        return replace(self, fields=dict(self.fields), variables=dict(self.variables), **changes)


class Run:
    """Runs an instance to its end. `stops` has its state wherever it could be handed over."""

    def __init__(self, version, instance):
        self.version = version
        self.state = instance.copy()
        self.state.fields = version.fields | instance.fields
        self.target = instance.step  # While this is set, the run only descends to that step.
        self.depth = 0  # the number of deferred blocks that are running
        self.iterations = 0
        self.stops = []
        try:
            if self.target and self.target not in version.scopes:
                raise Halt("stuck", f"the step {self.target} is missing")
            ending = "return", self.evaluate(version.body)
        except Exit as leaving:
            ending = leaving.kind, leaving.value
        except Halt as halt:
            ending = halt.args
        self.outcome = Outcome(self.state.effects, *ending)

    def evaluate(self, tree):
        kind = tree.kind
        if kind in OPERATORS:
            return OPERATORS[kind](*map(self.evaluate, tree.parts))
        return self.step(tree) if kind in STEPS else getattr(self, "on_" + kind)(tree, *tree.parts)

    def skips(self, tree):
        """Returns whether the instance continues at a step outside the tree."""
        return self.target and self.target not in self.version.steps_in[tree]

    def position_of_target(self, trees):
        return next(at for at, tree in enumerate(trees) if not self.skips(tree))

    # Variables

    def on_int(self, tree):
        return tree.name

    on_tag = on_int

    def on_input(self, tree):
        return self.state.inputs[tree.name]

    def on_field(self, tree):
        return self.state.fields[tree.name]

    def on_optional(self, tree):
        return self.state.variables.get(tree.name)

    def on_stored(self, tree):
        if tree.name not in self.state.variables:
            raise Halt("stuck", f"the variable {tree.name} is missing")
        return self.state.variables[tree.name]

    def write(self, place, value):
        (self.state.fields if place.kind == "field" else self.state.variables)[place.name] = value

    def on_assign(self, _, place, value):
        self.write(place, self.evaluate(value))

    def on_add(self, _, place, value):
        self.write(place, self.evaluate(value) + self.evaluate(place))

    def on_push(self, _, place, value):
        item = self.evaluate(value)
        self.write(place, self.evaluate(place) + (item,))

    # Effects and steps

    def on_post(self, _, *arguments):
        self.state.effects += (("post", *map(self.evaluate, arguments)),)

    def on_tick(self, _):
        self.state.ticks += 1

    def perform(self, step):
        arguments = [self.evaluate(part) for part in step.parts]
        if step.kind == "until":
            return None, None if arguments[0] else "Timeout"
        if step.kind == "join":
            arguments[0] %= 8
        if step.kind != "sleep" and arguments[-1] % 8 == 0:
            return None, "Refused"
        self.state.effects += ((step.kind, *arguments),)
        return arguments[-1] % 97 + 1, None

    def step(self, step):
        state, scope = self.state, self.version.scopes[step.name]
        allowed = {mark for block in scope.blocks for mark in self.version.marks[block]}
        if self.target:
            self.target = None
            if not state.marks <= allowed:
                raise Halt("stuck", f"the blocks {sorted(state.marks - allowed)} are missing")
        else:
            state.step, state.kind, state.result = step.name, step.kind, None
            state.visits += 1
            state.marks &= allowed
            state.exits = state.exits[:self.depth]
            state.variables = {name: value for name, value in state.variables.items()
                               if name in scope.stored}
            if state.visits >= state.first_cancelled and not scope.is_deferred:
                state.result = None, "Cancelled"
            if state.result or step.kind in ("run", "until"):
                self.stops.append(state.copy(restarts=not state.result and step.kind == "run"))
        if not state.result:
            state.result, state.restarts = self.perform(step), False
            if step.kind != "until":  # The segment after an `until` tests the condition again.
                self.stops.append(state.copy())
        value, error = state.result
        if error:
            raise Exit("error", error)
        return value

    def on_pause(self, _, step):
        """A step that fails in deferred code is repeated, and fails again."""
        try:
            return self.evaluate(step)
        except Exit as leaving:
            self.stops.append(self.state.copy(result=None, restarts=True))
            raise Halt("paused", leaving.value) from None

    # Control flow

    def on_or(self, _, call, fallback):
        if not self.skips(call):
            try:
                return self.evaluate(call)
            except Exit:
                pass
        return self.evaluate(fallback)

    def on_ignore(self, _, call):
        try:
            self.evaluate(call)
        except Exit:
            pass

    def on_if(self, _, condition, *branches):
        if self.skips(condition):
            return self.evaluate(branches[self.position_of_target(branches)])
        return self.evaluate(branches[0 if self.evaluate(condition) else 1])

    def on_match(self, _, value, *arms):
        at = self.position_of_target(arms) if self.skips(value) else self.evaluate(value) % 3
        self.evaluate(arms[at])

    def on_retired(self, _, block):
        if self.target:
            self.evaluate(block)

    def on_loop(self, tree, body):
        self.on_while(tree, None, body)

    def on_while(self, _, condition, body, advance=None):
        while not condition or self.skips(condition) or self.evaluate(condition):
            self.iterations += 1
            if self.iterations > MAX_ITERATIONS:
                raise Halt("endless", "")
            try:
                self.evaluate(body)
            except Exit as leaving:
                if leaving.kind == "break":
                    return
                if leaving.kind != "continue":
                    raise
            if advance:
                self.evaluate(advance)

    def on_break(self, tree, condition):
        if self.evaluate(condition):
            raise Exit(tree.kind)

    on_continue = on_break

    def on_return(self, _, condition, value):
        if self.evaluate(condition):
            raise Exit("return", self.evaluate(value))

    def on_fail(self, _, condition):
        if self.evaluate(condition):
            raise Exit("error", "GaveUp")

    def on_function(self, _, body):
        try:
            self.evaluate(body)
        except Exit as leaving:
            if leaving.kind == "return":
                return leaving.value
            if leaving.kind == "error":
                raise
        raise Halt("lost", "the instance has left a block in a way that the version lacks")

    def on_defer(self, tree, _):
        marks = self.version.marks[tree]
        self.state.marks = self.state.marks.difference(marks).union(filter(marks.get, marks))

    on_errdefer = on_defer

    def on_block(self, _, *statements):
        at = self.position_of_target(statements) if self.target else 0
        value, leaving = None, Exit("end")
        if self.target and statements[at].kind in DEFERRED:
            if self.depth >= len(self.state.exits):
                raise Halt("lost", "the instance is not in a deferred block")
            leaving = Exit(*self.state.exits[self.depth])
            at += 1
        else:
            try:
                for statement in statements[at:]:
                    value = self.evaluate(statement)
                    at += 1
            except Exit as caught:
                leaving = caught
        for statement in reversed(statements[:at]):
            if statement.kind in DEFERRED:
                self.run_deferred(statement, leaving)
        if leaving.kind != "end":
            raise leaving
        return value

    def run_deferred(self, block, leaving):
        state = self.state
        if not self.target:
            is_due = block.kind == "defer" or leaving.kind == "error"
            if not is_due or state.marks.isdisjoint(self.version.marks[block]):
                return
            state.exits = state.exits[:self.depth] + ((leaving.kind, leaving.value),)
        self.depth += 1
        self.evaluate(block.parts[0])
        self.depth -= 1
