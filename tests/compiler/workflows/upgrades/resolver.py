"""Inlines the helpers of a workflow, and replaces all names with stored names.

The rules are those of the manual. The resolver also rejects the workflows that janusc would.
"""

from collections import Counter
from dataclasses import dataclass, field, replace

from syntax import DEFERRED, LOOPS, STEPS, VARIABLES, Node, named, node


class Invalid(Exception):
    """The workflow would not compile, or an edit does not apply to it."""


def require(condition):
    if not condition:
        raise Invalid


@dataclass(frozen=True)
class Binding:
    kind: str  # "const", "let", "var", "field", "list", "option", "pure" or "helper"
    value: Node  # the resolved expression, or the declaration of a function


@dataclass(frozen=True)
class Scope:
    names: dict
    stored: frozenset = frozenset()  # the stored names of the variables
    blocks: tuple = ()  # the pending deferred blocks
    prefix: str = ""  # of stored variables
    callers: tuple = ()
    in_loop: bool = False
    can_return: bool = True
    is_deferred: bool = False

    def bind(self, name, kind, value):
        require(name not in self.names)
        return replace(self, names={**self.names, name: Binding(kind, value)})

    def store(self, *names):
        require(self.stored.isdisjoint(names))
        return replace(self, stored=self.stored.union(names))

    def look_up(self, name, *kinds):
        require(name in self.names and self.names[name].kind in kinds)
        return self.names[name].value


@dataclass
class Version:
    """A resolved workflow."""

    body: Node = None
    fields: dict = field(default_factory=dict)  # the initial values
    scopes: dict = field(default_factory=dict)  # the scope of each step, by its stored name
    steps_in: dict = field(default_factory=dict)  # the names of the steps in each node
    # The steps of each deferred block, and whether an instance that passes it registers each step.
    marks: dict = field(default_factory=dict)


def own_steps(tree, is_retired=False):
    """Yields the steps outside nested deferred blocks, and whether each step is retired."""
    if tree.kind in STEPS:
        yield tree.name, is_retired
    for part in tree.parts:
        if part.kind not in DEFERRED:
            yield from own_steps(part, is_retired or tree.kind == "retired")


def can_break(tree):
    return any(part.kind == "break" or (part.kind not in LOOPS and can_break(part))
               for part in tree.parts)


class Resolver:
    def __init__(self, workflow):
        self.version = Version()
        self.copies = Counter()  # how often each helper and each step has been inlined
        self.sources = {}  # the step that has each name
        self.module = Scope({"id": Binding("let", named("input", "id"))})
        *declarations, on_run = workflow.parts
        for declaration in declarations:
            self.declare(declaration)
        scope = self.module
        for name in ("job.a", "job.b"):
            scope = scope.bind(name, "let", named("input", name))
        self.version.body = self.function(on_run, [], scope)
        self.index_steps(self.version.body)

    def declare(self, declaration):
        kind, name, value = declaration.kind, declaration.name, declaration
        if kind == "const":
            value = declaration.parts[0]
        elif kind == "field":
            self.version.fields[name] = declaration.parts[0].name
            value = named("field", name)
        self.module = self.module.bind(name, kind, value)

    def numbered(self, name):
        self.copies[name] += 1
        return f"{name}#{self.copies[name]}" if self.copies[name] > 1 else name

    def index_steps(self, tree):
        steps = {tree.name} if tree.kind in STEPS else set()
        self.version.steps_in[tree] = steps.union(*map(self.index_steps, tree.parts))
        return self.version.steps_in[tree]

    def function(self, declaration, prologue, scope):
        _, body, result = declaration.parts
        statements, scope = self.statements(body, scope)
        leave = node("return", named("int", 1), self.resolve(result, scope))
        return node("function", node("block", *prologue, *statements, leave))

    def statements(self, block, scope):
        """Returns the resolved statements, and the scope at the end of the block."""
        resolved = []
        for statement in block.parts:
            if statement.kind in VARIABLES:
                value = self.resolve(statement.parts[0], scope)
                is_alias = statement.kind == "let" and self.is_fixed(statement.parts[0], scope)
                scope = self.variable(statement, value, is_alias, scope, resolved)
            elif statement.kind in DEFERRED:
                resolved.append(self.deferred(statement, scope))
                scope = replace(scope, blocks=scope.blocks + (resolved[-1],))
            else:
                resolved.append(self.resolve(statement, scope))
        return resolved, scope

    def is_constant(self, value, scope):
        if value.kind == "name":
            return scope.names[value.name].kind == "const"
        return value.kind == "int" or (value.kind in ("mix", "plus", "small") and all(
            self.is_constant(part, scope) for part in value.parts))

    def is_fixed(self, value, scope):
        """Returns whether a `let` with this value is replaced by it instead of being stored."""
        return self.is_constant(value, scope) or (
            value.kind == "name" and scope.names[value.name].kind == "let")

    def variable(self, declaration, value, is_alias, scope, statements):
        kind = "let" if declaration.kind in ("parameter", "for") else declaration.kind
        if is_alias:
            is_constant = not value.find("stored", "input")
            return scope.bind(declaration.name, "const" if is_constant else kind, value)
        name = declaration.was or declaration.name
        name = name.removeprefix("on_run.") if "." in name else scope.prefix + name
        statements.append(node("assign", named("stored", name), value))
        place = named("optional" if kind == "option" else "stored", name)
        return scope.bind(declaration.name, kind, place).store(name)

    def deferred(self, statement, scope):
        block = Node(statement.kind)
        inner = replace(scope, blocks=scope.blocks + (block,), in_loop=False, can_return=False,
                        is_deferred=True)
        block.parts = [self.resolve(statement.parts[0], inner)]
        steps = dict(own_steps(block))
        require(steps)
        self.version.marks[block] = {
            name: not statement.is_retired and (not is_retired or all(steps.values()))
            for name, is_retired in steps.items()}
        return block

    def resolve(self, tree, scope):
        kind = tree.kind
        if kind in ("block", "call", "for", "catch", "plus", "apply"):
            return getattr(self, "resolve_" + kind)(tree, scope)
        if kind == "name":
            return scope.look_up(tree.name, "const", "let", "var", "field")
        if kind == "captured":
            require(tree.name in scope.names and tree.name not in self.module.names)
            require("." not in tree.name)
            return scope.look_up(tree.name, "const", "let", "var")
        if kind in ("sum", "elements", "or_zero"):
            return node(kind, scope.look_up(tree.name, "option" if kind == "or_zero" else "list"))
        if kind in ("break", "continue"):
            require(scope.in_loop)
        if kind in ("return", "fail"):
            require(scope.can_return)
        if kind in ("try", "wait"):
            require(scope.can_return or tree.parts[0].kind in STEPS)
            kind = "try" if scope.can_return else "pause"
        if kind == "loop":
            require(can_break(tree))  # The compiler drops the code after an endless loop.
        if kind in LOOPS:
            scope = replace(scope, in_loop=True)
        parts = [self.resolve(part, scope) for part in tree.parts]
        if kind in ("assign", "add", "push"):
            kinds = ["list"] if kind == "push" else ["var", "field"]
            return node(kind, scope.look_up(tree.name, *kinds), *parts)
        if kind in STEPS:
            require(self.sources.setdefault(tree.was or tree.name, tree) is tree)
            name = self.numbered(tree.was or tree.name)
            self.version.scopes[name] = scope
            return Node(kind, name, parts)
        return Node(kind, tree.name, parts)

    def resolve_block(self, tree, scope):
        return Node("block", parts=self.statements(tree, scope)[0])

    def resolve_apply(self, tree, scope):
        inner = self.module.bind("x", "let", self.resolve(tree.parts[0], scope))
        return self.resolve(scope.look_up(tree.name, "pure").parts[0], inner)

    def resolve_catch(self, tree, scope):
        call, handler, value = tree.parts
        require(all(statement.kind not in DEFERRED for statement in handler.parts))
        call = self.resolve(call, scope)
        statements, scope = self.statements(handler, scope)
        return node("or", call, node("block", *statements, self.resolve(value, scope)))

    def resolve_plus(self, tree, scope):
        """The left operand is evaluated before a step in the right one, and is stored."""
        left = self.resolve(tree.parts[0], scope)
        known = set(self.version.scopes)
        right = self.resolve(tree.parts[1], scope)
        steps = [name for name in self.version.scopes if name not in known]
        changes = tree.parts[1].find("assign", "add", "borrow")
        is_unchanged = left.kind == "stored" and all(
            change.name != tree.parts[0].name for change in changes)
        if not steps or is_unchanged or self.is_fixed(tree.parts[0], scope):
            return node("plus", left, right)
        temporary = named("stored", steps[0] + ".temporary.1")
        for name in steps:
            self.version.scopes[name] = self.version.scopes[name].store(temporary.name)
        return node("block", node("assign", temporary, left), node("plus", temporary, right))

    def resolve_for(self, tree, scope):
        header, body = tree.parts
        owner = f"{scope.prefix}for.{tree.was or tree.name}"
        index = named("stored", owner + ".index")
        if header.kind == "range":
            limit = named("stored", owner + ".end")
            first, last = (self.resolve(part, scope) for part in header.parts)
            end, variable = limit, index
        else:
            require(all(push.name != header.name for push in body.find("push")))
            limit = named("stored", owner + ".items")
            first, last = named("int", 0), self.resolve(header, scope)
            end, variable = node("len", limit), node("element", limit, index)
        first_statements = []
        inner = self.variable(tree, variable, False, scope, first_statements)
        inner = replace(inner.store(index.name, limit.name), in_loop=True)
        loop = node("while", node("less", index, end),
                    node("block", *first_statements, self.resolve(body, inner)),
                    node("add", index, named("int", 1)))
        return node("block", node("assign", index, first), node("assign", limit, last), loop)

    def resolve_call(self, call, scope):
        helper = scope.look_up(call.name, "helper")
        prefix = "" if helper.was == "on_run" else self.numbered(helper.was or helper.name) + "."
        require(helper not in scope.callers)
        inner = replace(scope, names=self.module.names, prefix=prefix, in_loop=False,
                        can_return=True, callers=scope.callers + (helper,))
        borrowed = [scope.look_up(part.name, "var") for part in call.parts if part.kind == "borrow"]
        require(len(set(borrowed)) == len(borrowed))
        prologue = []
        for parameter, argument in zip(helper.parts[0].parts, call.parts, strict=True):
            require((parameter.kind == "reference") == (argument.kind == "borrow"))
            if parameter.kind == "reference":
                inner = inner.bind(parameter.name, "var", scope.look_up(argument.name, "var"))
                continue
            value = self.resolve(argument, scope)
            is_unchanged = value.kind == "stored" and value not in borrowed
            is_alias = is_unchanged or self.is_fixed(argument, scope)
            inner = self.variable(parameter, value, is_alias, inner, prologue)
        body = self.function(helper, prologue, inner)
        require(body.find(*STEPS) or not any(each.was for each in [helper, *helper.parts[0].parts]))
        return body


def resolve(workflow):
    return Resolver(workflow).version
