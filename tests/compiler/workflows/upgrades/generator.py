"""Makes random workflows, and the statements and expressions that edits add to them."""

import random
from dataclasses import dataclass, replace

from resolver import Invalid, resolve
from syntax import DEFERRED, FUNCTIONS, LOOPS, Node, named, node

KINDS_OF_NAMES = {"for": "let", "parameter": "let", "reference": "var"}


@dataclass(frozen=True)
class Place:
    """Says what the code at one place may use."""

    declarations: tuple = (named("input", "id"),)
    depth: int = 0
    in_loop: bool = False
    can_return: bool = True

    def names(self, *kinds):
        return [each.name for each in self.declarations
                if KINDS_OF_NAMES.get(each.kind, each.kind) in kinds]

    def after(self, statement):
        if statement.kind == "for":
            return self
        return replace(self, declarations=self.declarations + (statement,))

    def inside(self, tree):
        """Returns the place at the start of a block of the tree."""
        added = [tree] if tree.kind == "for" else []
        if tree.kind == "helper":
            added = tree.parts[0].parts
        elif tree.kind == "on_run":
            added = [named("input", "job.a"), named("input", "job.b")]
        is_deferred = tree.kind in DEFERRED
        return Place(self.declarations + tuple(added), self.depth + 1,
                     (self.in_loop or tree.kind in LOOPS) and not is_deferred,
                     self.can_return and not is_deferred)


def positions(tree, place=Place()):
    """Yields each block and index at which a statement can be inserted, with its place."""
    is_sequence = tree.kind in ("block", "workflow")
    for at, part in enumerate(tree.parts):
        if tree.kind == "block":
            yield tree, at, place
        yield from positions(part, place.inside(tree) if part.kind == "block" else place)
        place = place.after(part) if is_sequence else place
    if tree.kind == "block":
        yield tree, len(tree.parts), place


def remove_unused_helpers(workflow):
    used = workflow.find("on_run")
    for function in used:
        called = {call.name for call in function.find("call")}
        used += [each for each in workflow.parts if each.name in called and each not in used]
    workflow.parts = [each for each in workflow.parts if each.kind != "helper" or each in used]


class Generator:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.seed = seed
        self.count = 0

    def pick(self, choices):
        if not choices:
            raise Invalid
        return self.random.choice(choices)

    def chance(self, probability):
        return self.random.random() < probability

    def name(self, letter):
        self.count += 1
        return f"{letter}{self.count}"

    def module_name(self, letter):
        return self.name(f"{letter}{self.seed}_")

    def literal(self, kind="int"):
        return named(kind, self.random.randrange(1, 50))

    # Expressions

    def operand(self, place):
        names = place.names("let", "var", "field", "input", "const")
        choices = [named("name", name) for name in names + names[-3:]]
        choices += [named("sum", name) for name in place.names("list")]
        choices += [named("or_zero", name) for name in place.names("option")]
        return self.pick(choices)

    def number(self, place):
        form = self.random.randrange(10)
        if form < 3:
            return self.operand(place)
        if form == 3:
            return self.literal()
        if form == 4 and place.names("pure"):
            return named("apply", self.pick(place.names("pure")), self.operand(place))
        return node("mix", self.operand(place), self.literal() if form < 8 else self.operand(place))

    def condition(self, place, kind="even"):
        return node(kind, node("mix", self.operand(place), self.literal()))

    def call(self, place):
        """Returns a step or a call of a helper, with the type `!i64`."""
        kind = self.pick(["run", "run", "ask", "ask", "join", "call", "call"])
        helpers = [each for each in place.declarations if each.kind == "helper"]
        if kind == "call" and helpers:
            helper = self.pick(helpers)
            arguments = [named("borrow", self.pick(place.names("var") or ["missing"]))
                         if parameter.kind == "reference" else self.number(place)
                         for parameter in helper.parts[0].parts]
            if all(argument.name != "missing" for argument in arguments):
                return Node("call", helper.name, arguments)
        if kind == "run" and place.names("let", "var"):
            captured = named("captured", self.pick(place.names("let", "var")))
            return named("run", self.name("s"), self.literal("tag"), captured)
        if kind == "join":
            return named("join", self.name("s"), self.number(place))
        return named("ask", self.name("s"), self.literal(), self.number(place))

    def handled(self, place):
        call, form = self.call(place), self.random.randrange(6)
        if form == 0 and place.depth < 3:
            handler = self.block(place.inside(call), 1)
            handler.parts = [each for each in handler.parts if each.kind not in DEFERRED]
            return node("catch", call, handler, self.number(place))
        if form == 1 or (call.kind == "call" and not place.can_return):
            return node("or", call, self.number(place))
        return node("try", call)

    def value(self, place):
        """Returns a number that may come from steps."""
        form = self.random.randrange(12)
        if form < 5:
            return self.number(place)
        if form == 5:
            return node("mix", self.handled(place), self.number(place))
        if form == 6:
            left = self.handled(place) if self.chance(0.4) else self.operand(place)
            return node("plus", left, self.handled(place))
        return self.handled(place)

    def header(self, place):
        if place.names("list") and self.chance(0.5):
            return named("elements", self.pick(place.names("list")))
        if self.chance(0.5):
            return node("pair", self.number(place), self.number(place))
        end = node("small", self.operand(place)) if self.chance(0.5) else named("int", 2)
        return node("range", named("int", self.random.randrange(2)), end)

    # Statements. Each method returns a list of them.

    def declaration(self, place):
        kind = self.pick(["let"] * 5 + ["var"] * 3 + ["list", "option"])
        if kind == "list":
            return [named(kind, self.name("l"), node("pair", self.number(place), self.literal()))]
        if kind == "option":
            return [named(kind, self.name("o"), self.number(place))]
        return [named(kind, self.name("v"), self.value(place))]

    def change(self, place):
        if place.names("list") and self.chance(0.4):
            return [named("push", self.pick(place.names("list")), self.value(place))]
        if not place.names("var", "field"):
            return self.post(place)
        target = self.pick(place.names("var", "field"))
        return [named(self.pick(["assign", "add"]), target, self.value(place))]

    def post(self, place):
        return [node("post", self.literal(), self.number(place))]

    def wait(self, place):
        step = self.pick([named("sleep", self.name("s"), self.number(place)),
                          named("until", self.name("s"), self.condition(place)),
                          self.call(place), self.call(place)])
        is_unlikely = step.kind == "until" or (step.kind == "call" and not place.can_return)
        return [node("ignore" if self.chance(0.7 if is_unlikely else 0.2) else "wait", step)]

    def jump(self, place):
        kinds = ["break", "continue"] * 2 * place.in_loop + ["return", "fail"] * place.can_return
        if not kinds:
            return self.post(place)
        jump = node(self.pick(kinds), self.condition(place, "rare"))
        jump.parts += [self.number(place)] if jump.kind == "return" else []
        return [jump]

    def with_blocks(self, place, tree, *sizes):
        tree.parts += [self.block(place.inside(tree), size) for size in sizes]
        return tree

    def branch(self, place):
        subject = self.handled(place) if self.chance(0.2) else self.operand(place)
        tree, sizes = self.pick([(node("if", node("even", subject)), (2, 0)),
                                 (node("if", node("less", subject, self.literal())), (1, 1)),
                                 (node("match", subject), (1, 1, 0)),
                                 (node(self.pick(["do", "retired"])), (2,))])
        return [self.with_blocks(place, tree, *sizes)]

    def loop(self, place):
        if self.chance(0.6):
            return [self.with_blocks(place, named("for", self.name("i"), self.header(place)), 2)]
        counter = named("var", self.name("v"), named("int", 0))
        first = [named("add", counter.name, named("int", 1))]
        if self.chance(0.5):
            loop = node("while", node("less", named("name", counter.name), named("int", 2)))
        else:
            loop = node("loop")
            first += [node("break", node("less", named("int", 2), named("name", counter.name)))]
        self.with_blocks(place.after(counter), loop, 2).parts[-1].parts[:0] = first
        return [counter, loop]

    def deferred(self, place):
        tree = node(self.pick(["errdefer", "errdefer", "defer"]))
        self.with_blocks(place, tree, self.random.randrange(2))
        tree.parts[0].parts += self.wait(place.inside(tree))
        return [tree]

    def statements(self, place):
        kinds = [self.declaration, self.change, self.wait] * 2 + [self.post, self.post, self.jump]
        if place.depth < 3:
            kinds += [self.branch, self.loop, self.loop, self.deferred, self.deferred]
        return self.pick(kinds)(place)

    def fill(self, block, place, size):
        """Adds statements to the block, and returns the place at its end."""
        for _ in range(size):
            for statement in self.statements(place):
                block.parts.append(statement)
                place = place.after(statement)
        return place

    def block(self, place, size):
        block = node("block")
        self.fill(block, place, size)
        return block

    # Declarations

    def function(self, place, kind, parameters, size):
        assert kind in FUNCTIONS
        tree = named(kind, self.name("h"), node("parameters", *parameters), node("block"))
        inner = place.inside(tree)
        inner = replace(inner, depth=2) if kind == "helper" else inner
        end = self.fill(tree.parts[1], inner, size)
        tree.parts.append(node("mix", self.operand(end), self.operand(end)))
        return tree

    def any_workflow(self):
        formula = node("mix", named("name", "x"), self.literal())
        parts = [named("const", self.module_name("C"), self.literal()),
                 named("pure", self.module_name("pure"), formula)]
        parts += [named("field", self.name("f"), self.literal())
                  for _ in range(self.random.randrange(3))]
        place = Place(Place().declarations + tuple(parts))
        for _ in range(self.random.randrange(3)):
            kinds = self.pick([["parameter"], ["parameter"] * 2, ["parameter", "reference"]])
            parameters = [named(kind, self.name("p")) for kind in kinds]
            parts.append(self.function(place, "helper", parameters, self.random.randint(1, 3)))
            place = place.after(parts[-1])
        parts.append(self.function(place, "on_run", [], self.random.randint(4, 7)))
        return Node("workflow", f"Flow{self.seed}", parts)

    def workflow(self):
        while True:
            try:
                workflow = self.any_workflow()
                remove_unused_helpers(workflow)
                if 3 <= len(resolve(workflow).scopes) <= 12:
                    return workflow
            except Invalid:
                continue
