"""generate.py FIRST_SEED COUNT: prints a program with one random workflow for each seed.

Each workflow is written twice, once with steps and once as a plain function in which a step is an
ordinary call. driver.jan runs both and compares them.
"""

import random
import re
import sys
from dataclasses import dataclass, replace
from pathlib import Path

WORKFLOWS_PER_GRAIN = 10  # A grain type costs more time to compile than its code.


def either(workflow, plain):
    """Returns text that differs between the two versions. It must not be nested."""
    return f"«{workflow}¦{plain}»"


def version(lines, group):
    return re.sub("«(.*?)¦(.*?)»", lambda found: found[group], "\n".join(lines))


def indented(lines):
    return ["    " + line for line in lines]


@dataclass(frozen=True)
class Place:
    """Says what the code may use and do."""

    constants: tuple
    variables: tuple = ()
    lists: tuple = ()
    loops: tuple = ()
    depth: int = 0
    is_deferred: bool = False  # Its steps are never cancelled.
    can_return: bool = True
    has_steps: bool = True

    def knowing(self, *names):
        return replace(self, constants=self.constants + names)


class Generator:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.seed = seed
        self.names = 0
        self.budget = 22  # statements, after which only simple ones follow
        self.functions = []

    def name(self, letter):
        self.names += 1
        return f"{letter}{self.seed}_{self.names}"

    def pick(self, *choices):
        return self.random.choice(choices)

    def number(self, place):
        known = place.constants + place.variables
        first, second = self.pick(*known[-3:]), self.pick(*known)
        if place.lists and self.pick(True, False):
            second = f"{self.pick(*place.lists)}.map(|x| x + {second}).sum()"
        return f"({first} * 3 + {second} + {self.random.randrange(50)}) % 97"

    def condition(self, place, rarity=2):
        return f"{self.number(place)} % {rarity} == 0"

    def step(self, place, kind):
        """Returns the lines before a step, and its call."""
        name, value = f'"{self.name("s")}"', self.number(place)
        before = ["tick()"]
        if kind == "run":
            call = f"|| effect(id, {name}, {value}), attempts: {self.pick(1, 2)}"
        elif kind == "ask":
            call = f'Recorder(id), .Record {{ name: {name}, value: {value}, key: "" }}'
        elif kind == "join":
            child = self.name("c")
            before.append(either(f'let {child} = Child($"{{id}}/{{ticks}}")', ""))
            before.append(either(f"{child}.post(.Start {{ input: {value} }})", ""))
            call = child
        elif kind == "until":
            before.append(either("self.post(.Signal { number: ticks })", ""))
            call = f"|| signal == ticks and accepts({value}), timeout: 3.seconds"
        else:
            call = "1.seconds"
        plain = f"plain_{kind}({name}, {value}, {str(place.is_deferred).lower()})"
        return before, either(f"step.{kind}({name}, {call})", plain)

    def function(self, place):
        """Declares a function with steps, and returns a call of it."""
        name, parameter, borrowed = self.name("f"), self.name("p"), self.name("r")
        lends = place.variables and self.pick(True, False)
        inner = Place((parameter,), (borrowed,) if lends else (), depth=place.depth,
                      is_deferred=place.is_deferred)
        head = f"func {name}({parameter}: i64{f', {borrowed}: &mut i64' if lends else ''})"
        self.functions += [f"{head} -> !i64 do", *self.block(inner, self.result), "end"]
        lent = f", &mut {self.pick(*place.variables)}" if lends else ""
        return f"{name}({self.number(place)}{lent})"

    def fallible(self, place):
        """Returns lines, and an expression of the type `!i64` that must follow them."""
        if not place.has_steps:
            return [], f"outcome({self.number(place)})"
        if self.budget < 0 or self.random.randrange(5):
            return self.step(place, self.pick("run", "run", "ask", "ask", "join"))
        call = self.function(place)
        if self.pick(True, False):
            return [], call
        scoped = either(f'step.scope("{self.name("again")}", || {call})', call)
        return [f"_ = {call}"], self.pick(scoped, call)

    def operand(self, place):
        """Returns a number that may have steps, and that needs no statement before it."""
        kind = self.pick("number", "step", "step", "function", "choice")
        if kind == "number" or (kind == "function" and self.budget < 0):
            return self.pick(f"({self.number(place)})", *place.variables)
        if kind == "choice":
            self.budget -= 1
            word = self.pick("and", "or")
            return f"weight({self.condition(place)} {word} {self.operand(place)} % 2 == 0)"
        if kind == "function":
            call = self.function(place)
        else:
            call = self.step(place, self.pick("run", "ask"))[1]
        call = f"{call}?" if place.can_return and self.pick(True, False) else f"({call} ?? 3)"
        return call if kind == "function" else f"(ticked() + {call})"

    def handled(self, place, start):
        """Returns a statement that begins with `start` and ends with a number."""
        before, call = self.fallible(place)
        how = self.pick("?", "?", "?", "??", "catch")
        if how == "?" and place.can_return:
            return [*before, f"{start}{call}?"]
        if how != "catch":
            return [*before, f"{start}{call} ?? ({self.number(place)})"]
        error = self.name("e")
        handler = self.block(place.knowing(f"code({error})"), self.value)
        return [*before, f"{start}{call} catch |{error}| do", *handler, "end"]

    def value(self, place):
        return [f"0 + {self.number(place)}"]

    def result(self, place):
        if self.pick(True, False):
            return [f"return {self.number(place)}"]
        before, call = self.fallible(place)
        return [*before, self.pick("return ", "") + call]

    def block(self, place, last=None, size=None):
        place = replace(place, depth=place.depth + 1)
        lines = []
        for _ in range(size or self.random.randint(1, 3)):
            self.budget -= 1
            kinds = [self.let, self.var, self.change, self.note, self.wait, self.jump]
            if self.budget > 0 and place.depth < 5:
                kinds += [self.if_, self.match, self.loop, self.loop, self.let_else, self.choose]
                kinds += [self.errdefer, self.errdefer, self.plain_block, self.retired]
                kinds += [self.expression, self.expression]
                kinds += [] if last == self.value else [self.defer]
            more, place = self.pick(*kinds)(place)
            lines += more
        return indented(lines + (last(place) if last else []))

    # Each kind of statement returns its lines, and the place after it.

    def let(self, place):
        name = self.name("a")
        return self.handled(place, f"let {name} = "), place.knowing(name)

    def var(self, place):
        name = self.name("v")
        if self.random.randrange(3) == 0:
            return [f"var {name}: [i64]"], replace(place, lists=place.lists + (name,))
        return ([f"var {name} := {self.number(place)}"],
                replace(place, variables=place.variables + (name,)))

    def change(self, place):
        if place.lists and self.pick(True, False):
            return [f"{self.pick(*place.lists)}.push({self.number(place)})"], place
        return self.handled(place, f"{self.pick(*place.variables or '_')} = "), place

    def expression(self, place):
        if not place.has_steps:
            return self.note(place)
        first, second = self.operand(place), self.operand(place)
        forms = [f"note({first} * 2 - {second})", f"note([{first}, {second}][1])",
                 f"note(difference(right: {first}, left: {second}))"]
        forms += [f"{name}.push(({first} + {second}) % 97)" for name in place.lists]
        return [self.pick(*forms)], place

    def note(self, place):
        return [f"note({self.number(place)})"], place

    def wait(self, place):
        if not place.has_steps:
            return self.note(place)
        kind = self.pick("sleep", "until")
        before, call = self.step(place, kind)
        caught = " catch |e| do note(code(e)) end"
        if place.can_return:
            return [*before, call + self.pick("?", caught)], place
        return [*before, call + (either("?", caught) if kind == "sleep" else caught)], place

    def jump(self, place):
        jumps = [f"{word} {label}" for label in place.loops for word in ("break", "continue")]
        if place.can_return:
            jumps += [f"return {self.number(place)}", "fail Trouble.GaveUp"]
        if not jumps:
            return self.note(place)
        return [f"{self.pick(*jumps)} when {self.condition(place, 3)}"], place

    def if_(self, place):
        lines = [f"if {self.condition(place)} do", *self.block(place)]
        return lines + (["else", *self.block(place)] if self.pick(0, 1) else []) + ["end"], place

    def choose(self, place):
        name = self.name("a")
        return [f"let {name} = if {self.condition(place)} do", *self.block(place, self.value),
                "else", *self.block(place, self.value), "end"], place.knowing(name)

    def match(self, place):
        name, error = self.name("m"), self.name("e")
        before, call = self.fallible(place)
        arms = [f"| Ok({name}) when {self.condition(place.knowing(name))} => do",
                *self.block(place.knowing(name)), "end",
                f"| Ok({name}) => note({name})",
                f"| Err({error}) => do", *self.block(place.knowing(f"code({error})")), "end"]
        return [*before, f"match {call} do", *indented(arms), "end"], place

    def let_else(self, place):
        name, other = self.name("a"), self.name("a")
        if not place.can_return or self.pick(True, False):
            return ([f"let ({name}, {other}) = ({self.number(place)}, 2)"],
                    place.knowing(other, name))
        before, call = self.fallible(place)
        otherwise = self.block(place, lambda _: ["fail Trouble.GaveUp"])
        return [*before, f"let Ok({name}) = {call} else do", *otherwise, "end"], place.knowing(name)

    def loop(self, place):
        name, label, value = self.name("i"), self.name("l"), self.number(place)
        head = self.pick(
            [f"{label}: for {name} in 0..<({value} % 4) do"],
            [f"{label}: for {name} in 1..2 do"],
            [f"{label}: for {name} in [{value}, 7] do"],
            [f"{label}: for _, {name} in [5, {value}].iter().enumerate() do"],
            [f"var {name} := 0", f"{label}: while {name} < 2 do", f"    {name} += 1"],
            [f"var {name} := 0", f"{label}: loop do", f"    {name} += 1",
             f"    break when {name} > 2"],
            [f"var {name}s := [{value}, 4]", f"{label}: while let Some({name}) = {name}s.pop() do"],
            [f"var {name}s := [{value}, 4]", f"{label}: for {name} in &mut {name}s do",
             f"    {name} += {name}s[0]"])
        inner = replace(place.knowing(name), loops=place.loops + (label,))
        return [*head, *self.block(inner), "end"], place

    def deferred(self, place, word):
        inner = replace(place, loops=(), is_deferred=True, can_return=False)
        body = self.block(inner, lambda at: self.wait(at)[0] + self.handled(at, "_ = "), size=1)
        return [f"{word} do", *body, "end"], place

    def defer(self, place):
        return self.deferred(place, "defer")

    def errdefer(self, place):
        return self.deferred(place, "errdefer")

    def plain_block(self, place):
        return ["do", *self.block(replace(place, has_steps=False), size=3), "end"], place

    def retired(self, place):
        if not place.has_steps:
            return self.note(place)
        return [f"if {either('step.retired', 'false')} do", *self.block(place), "end"], place


def grain(seeds):
    arms, functions = [], []
    for seed in seeds:
        generator = Generator(seed)
        body = generator.block(Place(("job.value",)), generator.result, size=6)
        arms += [f"| {seed} => do", *body, "end"]
        functions += generator.functions
    body = indented(["match job.seed do", *indented([*arms, "| _ => unreachable()"]), "end"])
    name = f"Flow{seeds[0]}"
    members = version(indented([*functions, "on_run(job) do", *body, "end"]), 1)
    tests = "".join(f'test "seed {seed}" do compare({seed}, |id| {name}(id), plain{name})? end\n'
                    for seed in seeds)
    return f"""
grain {name}(id: String) implements Workflow[Job, i64], Probe do
    var notes: [i64]
    var ticks := 0
    var signal := 0
    var reloads := 0
    @transient var is_fresh := true

    func note(value: i64) do notes.push(value) end

    func tick() do
        ticks += 1
        reloads += 1 when is_fresh
        is_fresh = false
        self.deactivate()
    end

    func ticked() -> i64 do
        tick()
        return 0
    end

{members}

    receive do
        | Signal {{ number }} => signal = max(signal, number)
        | Look(reply) => reply.send(Progress {{ notes: notes, ticks: ticks, reloads: reloads }})
    end
end

{version([*functions, f"func plain{name}(job: Job) -> !i64 do", *body, "end"], 2)}

{tests}"""


if __name__ == "__main__":
    all_seeds = range(int(sys.argv[1]), int(sys.argv[1]) + int(sys.argv[2]))
    print(Path(__file__).with_name("driver.jan").read_text())
    for start in range(0, len(all_seeds), WORKFLOWS_PER_GRAIN):
        print(grain(all_seeds[start:start + WORKFLOWS_PER_GRAIN]))
