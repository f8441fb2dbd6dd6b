"""Random edits of a workflow. An edit need not preserve its behaviour, but the result compiles."""

from generator import Generator, positions, remove_unused_helpers
from resolver import Invalid, require, resolve
from syntax import (DEFERRED, FUNCTIONS, LOOPS, STEPS, VARIABLES, Node, named, node, own_step,
                    text_of)

DECLARATIONS = (*VARIABLES, "for", "parameter", "reference")
USES = ("name", "captured", "borrow", "assign", "add", "push", "sum", "or_zero", "elements")
EDITS = []


def edit(weight):
    def register(function):
        EDITS.extend([function] * weight)
        return function
    return register


def rename(tree, new_names):
    for each in tree.find(*DECLARATIONS, *USES, "helper", "call"):
        each.name = new_names.get(each.name, each.name)


class Editor(Generator):
    tree = None  # the workflow that is being edited

    def release(self, workflow):
        """Returns a copy with one to three edits, and their names."""
        names = []
        for _ in range(self.pick([1, 1, 1, 2, 2, 3])):
            while not (edited := self.attempt(workflow, change := self.pick(EDITS))):
                pass
            workflow = edited
            names.append(change.__name__)
        return workflow, names

    def attempt(self, workflow, change):
        """Tries several places, so that the edits that seldom compile are not too rare."""
        for _ in range(5):
            self.tree = workflow.copy()
            try:
                change(self)
                remove_unused_helpers(self.tree)
                require(resolve(self.tree).scopes and text_of(self.tree) != text_of(workflow))
                return self.tree
            except Invalid:
                continue
        return None

    def any(self, *kinds):
        return self.pick(self.tree.find(*kinds))

    def position(self):
        return self.pick(list(positions(self.tree)))

    def statement(self, *kinds):
        """Returns the block, the index and the place of a statement, of any kind by default."""
        return self.pick([(block, at, place) for block, at, place in positions(self.tree)
                          if at < len(block.parts)
                          and (not kinds or block.parts[at].kind in kinds)])

    def function_of(self, tree):
        return next(each for each in self.tree.find(*FUNCTIONS) if tree in each.walk())

    # Statements

    @edit(4)
    def insert(self):
        block, at, place = self.position()
        block.parts[at:at] = self.statements(place)

    @edit(3)
    def delete(self):
        block, at, _ = self.statement()
        del block.parts[at]

    @edit(2)
    def move(self):
        block, at, _ = self.statement()
        statement = block.parts.pop(at)
        block, at, _ = self.position()
        block.parts.insert(at, statement)

    @edit(4)
    def move_nearby(self):
        """Moves a statement across its neighbour, or into or out of a block."""
        block, at, _ = self.statement()
        statement = block.parts.pop(at)
        found = [position[:2] for position in positions(self.tree)]
        index = found.index((block, at)) + self.pick([-2, -1, 1, 2])
        require(0 <= index < len(found))
        block, at = found[index]
        block.parts.insert(at, statement)

    @edit(2)
    def swap_statements(self):
        block, at, _ = self.statement()
        other = self.random.randrange(len(block.parts))
        block.parts[at], block.parts[other] = block.parts[other], block.parts[at]

    @edit(2)
    def duplicate(self):
        block, at, _ = self.statement()
        twin = block.parts[at].copy()
        for step in twin.find(*STEPS):
            step.name, step.was = self.name("s"), ""
        if twin.kind in VARIABLES:
            twin.name, twin.was = self.name(twin.name[0]), ""
        block.parts.insert(self.random.randint(0, len(block.parts)), twin)

    @edit(1)
    def change_kind(self):
        groups = [("let", "var"), ("assign", "add"), ("wait", "ignore"), ("break", "continue"),
                  ("even", "rare"), DEFERRED, ("do", "retired")]
        group = self.pick(groups)
        tree = self.any(*group)
        require(not (step := own_step(tree)) or not step.was)
        tree.kind = group[1 - group.index(tree.kind)]

    @edit(1)
    def catch_error(self):
        tree = self.any("try")
        require(not tree.parts[0].was)
        tree.become(node("or", tree.parts[0], self.literal()))

    # Expressions

    @edit(4)
    def change_literal(self):
        literal = self.any("int")
        literal.name = abs(literal.name + self.pick([-1, 1, 2]))

    @edit(4)
    def change_twice(self):
        """Changes one step or the initial value of a field, together with the result."""
        self.pick(self.any(self.pick(["field", "field", "until", *STEPS])).find("int")).name += 1
        self.tree.parts[-1].parts[-1] = node("mix", self.tree.parts[-1].parts[-1], self.literal())

    @edit(3)
    def change_operand(self):
        block, at, place = self.statement()
        operand = self.pick(block.parts[at].find("name", "captured", "borrow", "assign", "add"))
        operand.name = self.pick(place.names("let", "var", "field", "input", "const"))

    @edit(1)
    def swap_operands(self):
        tree = self.any("plus", "less", "pair", "call", "parameters", "post", "ask")
        tree.parts.reverse()

    @edit(2)
    def name_expression(self):
        block, at, _ = self.statement()
        value = self.pick(block.parts[at].find(*self.pick([["int"], ["name", "mix"]])))
        require(not value.find(*STEPS, "call"))
        if value.kind == "int" and self.chance(0.3):
            declaration = named("const", self.module_name("C"), value.copy())
            self.tree.parts.insert(0, declaration)
        else:
            declaration = named("let", self.name("v"), value.copy())
            block.parts.insert(self.random.randint(0, at), declaration)
        value.become(named("name", declaration.name))

    @edit(1)
    def inline_variable(self):
        block, at, _ = self.statement("let")
        declaration = block.parts.pop(at)
        require(not declaration.find(*STEPS, "call"))
        for use in block.find("name"):
            if use.name == declaration.name:
                use.become(declaration.parts[0].copy())

    # Blocks and loops

    @edit(2)
    def wrap(self):
        block, at, place = self.statement()
        end = self.random.randint(at + 1, len(block.parts))
        inner = Node("block", parts=block.parts[at:end])
        block.parts[at:end] = [self.pick([
            node("do", inner), node("if", self.condition(place), inner, node("block")),
            named("for", self.name("i"), self.header(place), inner), node("errdefer", inner)])]

    @edit(1)
    def unwrap(self):
        block, at, _ = self.statement("if", "match", "do", "retired", *LOOPS, *DEFERRED)
        inner = self.pick([part for part in block.parts[at].parts if part.kind == "block"])
        block.parts[at:at + 1] = inner.parts

    @edit(1)
    def swap_branches(self):
        parts = self.any("if", "match").parts
        parts[1], parts[2] = parts[2], parts[1]

    @edit(1)
    def change_header(self):
        block, at, place = self.statement("for")
        block.parts[at].parts[0] = self.header(place)

    @edit(3)
    def swap_loops(self):
        first, second = self.any(*LOOPS), self.any(*LOOPS)
        first_head, second_head = first.copy(), second.copy()
        first_head.parts[-1], second_head.parts[-1] = second.parts[-1], first.parts[-1]
        first.become(second_head)
        second.become(first_head)

    @edit(1)
    def split_block(self):
        block, at, _ = self.statement("for", "do", *DEFERRED)
        first, second = block.parts[at], block.parts[at].copy()
        require(not first.parts[0].find(*STEPS) or first.kind != "for")
        middle = self.random.randint(0, len(first.parts[-1].parts))
        del first.parts[-1].parts[middle:], second.parts[-1].parts[:middle]
        block.parts.insert(at + 1, second)

    @edit(2)
    def retire(self):
        block, at, _ = self.statement("wait", "ignore", "for", *DEFERRED)
        statement = block.parts[at]
        if statement.kind in DEFERRED:
            statement.is_retired = not statement.is_retired
        else:
            end = self.random.randint(at + 1, min(at + 2, len(block.parts)))
            block.parts[at:end] = [node("retired", Node("block", parts=block.parts[at:end]))]

    # Names

    @edit(3)
    def rename_declaration(self):
        old, keeps_name = self.any(*DECLARATIONS, "helper").name, self.chance(0.7)
        for each in self.tree.find(*VARIABLES, "for", "parameter", "helper"):
            if each.name == old and keeps_name:
                each.was = each.was or old
        rename(self.tree, {old: self.name(old[0])})

    @edit(2)
    def rename_step(self):
        if self.chance(0.7):
            step = self.pick([step for step in map(own_step, self.tree.walk()) if step])
            step.was = step.was or step.name
        else:
            step = self.any(*STEPS)
        step.name = self.name("s")

    @edit(1)
    def swap_names(self):
        kinds = self.pick([("let", "var"), ("for",), ("parameter",), ("helper",)])
        first, second = self.any(*kinds).name, self.any(*kinds).name
        rename(self.tree, {first: second, second: first})

    @edit(1)
    def turn_into_field(self):
        declaration = self.any("var")
        require(not (step := own_step(declaration)) or not step.was)
        self.tree.parts.insert(0, named("field", declaration.name, named("int", 0)))
        declaration.kind, declaration.was = "assign", ""

    # Helpers

    @edit(3)
    def extract_helper(self):
        block, at, place = self.statement()
        caller = self.function_of(block)
        end = self.random.randint(at + 1, min(at + 3, len(block.parts)))
        body = Node("block", parts=block.parts[at:end])
        used = {each.name for each in body.find(*USES)}
        changed = {each.name for each in body.find("assign", "add", "borrow")}
        outer = [name for name in place.names("let", "var", "input") if name in used - {"id"}]
        inner = {name: self.name("p") if "." in name else name for name in outer}
        rename(body, inner)
        parameters = [named("reference" if name in changed else "parameter", inner[name])
                      for name in outer]
        last = body.parts[-1]
        result = named("name", last.name) if last.kind == "let" else named("int", 0)
        helper = named("helper", self.name("h"), node("parameters", *parameters), body, result)
        helper.was = (caller.was or caller.name) if caller.kind == "helper" else "on_run"
        helper.was = helper.was if self.chance(0.7) else ""
        call = Node("call", helper.name,
                    [named("borrow" if name in changed else "name", name) for name in outer])
        block.parts[at:end] = [named("let", last.name, node("try", call)) if last.kind == "let"
                               else node("wait", call)]
        self.tree.parts.insert(self.tree.parts.index(caller), helper)

    @edit(3)
    def inline_helper(self):
        call = self.any("call")
        block, at, holder = self.pick([
            (block, at, holder) for block in self.tree.find("block")
            for at, statement in enumerate(block.parts) for holder in [statement, *statement.parts]
            if holder.kind in ("wait", "try") and holder.parts[0] is call])
        helper = next(each for each in self.tree.find("helper") if each.name == call.name).copy()
        parameters, body, result = helper.parts
        for parameter, argument in zip(parameters.parts, call.parts):
            if parameter.kind == "reference":
                rename(helper, {parameter.name: argument.name})
            else:
                body.parts.insert(0, Node("let", parameter.name, [argument], parameter.was))
        if self.chance(0.7):
            for each in body.find(*VARIABLES):
                name = each.was or each.name
                each.was = name if "." in name else f"{helper.was or helper.name}.{name}"
        if holder.kind == "wait":
            del block.parts[at]
        holder.become(result)
        block.parts[at:at] = body.parts
