"""The syntax tree of a small workflow, and its text in Janus. All numbers are at least zero."""

from dataclasses import dataclass, field
from pathlib import Path

STEPS = ("run", "ask", "sleep", "until", "join")
VARIABLES = ("let", "var", "list", "option")
LOOPS = ("for", "while", "loop")
DEFERRED = ("defer", "errdefer")
FUNCTIONS = ("helper", "on_run")


@dataclass(eq=False)
class Node:
    """An expression, a statement or a declaration. FORMATS shows the parts of each kind."""

    kind: str
    name: str | int = ""
    parts: list = field(default_factory=list)
    was: str = ""
    is_retired: bool = False

    def walk(self):
        yield self
        for part in self.parts:
            yield from part.walk()

    def find(self, *kinds):
        return [node for node in self.walk() if node.kind in kinds]

    def copy(self):
        parts = [part.copy() for part in self.parts]
        return Node(self.kind, self.name, parts, self.was, self.is_retired)

    def become(self, other):
        vars(self).update(vars(other))


def node(kind, *parts):
    return Node(kind, parts=list(parts))


def named(kind, name, *parts):
    return Node(kind, name, list(parts))


FORMATS = {
    # Expressions without steps
    "int": "{name}",
    "name": "{name}",
    "sum": "{name}.iter().sum()",
    "or_zero": "({name} ?? 0)",
    "apply": "{name}({0})",
    "mix": "(({0} * 3 + {1}) % 97)",
    "plus": "({0} + {1})",
    "small": "({0} % 4)",
    "even": "{0} % 2 == 0",
    "rare": "{0} % 3 == 0",
    "less": "{0} < {1}",
    "range": "{0}..<{1}",
    "pair": "[{0}, {1}]",
    "elements": "{name}",
    # The hashes leave out the inside of an effect, so no edit may change a `tag`, and the effect
    # takes a `captured` variable instead of an expression.
    "tag": "{name}",
    "captured": "{name}",
    "borrow": "&mut {name}",
    # Steps and calls, and the ways to handle their errors
    "run": 'step.run("{name}", || effect(id, {0}, {1}), attempts: 1)',
    "ask": 'step.ask("{name}", Recorder(id), .Call {{ tag: {0}, value: {1} }})',
    "sleep": 'step.sleep("{name}", ({0}).millis)',
    "until": 'step.until("{name}", || {0}, timeout: 5.millis)',
    "join": 'step.join("{name}", Child({0} % 8))',
    "call": "{name}({all})",
    "try": "{0}?",
    "or": "({0} ?? {1})",
    "catch": "({0} catch |_| do{1}\n    0 + {2}\nend)",
    # Statements
    "let": "let {name} = {0}",
    "var": "var {name} := {0}",
    "list": "var {name}: [i64] := {0}",
    "option": "var {name}: ?i64 := {0}",
    "assign": "{name} = {0}",
    "add": "{name} += {0}",
    "push": "{name}.push({0})",
    "post": "Recorder(id).post(.Note {{ tag: {0}, value: {1} }})",
    "wait": "{0}?",
    "ignore": "_ = {0}",
    "tick": "ticks = tick(id, ticks)",
    "if": "if {0} do{1}\nelse{2}\nend",
    "match": "match {0} % 3 do\n| 0 => do{1}\nend\n| 1 => do{2}\nend\n| _ => do{3}\nend\nend",
    "for": "for {name} in {0} do{1}\nend",
    "while": "while {0} do{1}\nend",
    "loop": "loop do{0}\nend",
    "break": "break when {0}",
    "continue": "continue when {0}",
    "return": "return {1} when {0}",
    "fail": "fail Trouble.GaveUp when {0}",
    "defer": "defer do{0}\nend",
    "errdefer": "errdefer do{0}\nend",
    "retired": "if step.retired do{0}\nend",
    "do": "do{0}\nend",
    # Declarations
    "const": "const {name} = {0}",
    "pure": "func {name}(x: i64) -> i64 do {0} end",
    "field": "var {name} := {0}",
    "parameter": "{name}: i64",
    "reference": "{name}: &mut i64",
    "parameters": "{all}",
    "helper": "func {name}({0}) -> !i64 do{1}\n    return {2}\nend",
    "on_run": "on_run(job) do{1}\n    return {2}\nend",
}


def own_step(statement):
    """Returns the step that a `@was` on the statement can rename, or None."""
    value = statement.parts[0] if statement.kind in ("wait", "let", "var") else None
    if value and value.kind == "try":
        value = value.parts[0]
    return value if value and value.kind in STEPS else None


def annotations(tree):
    names = [f'"{tree.was}"'] if tree.was and tree.kind not in STEPS else []
    if (step := own_step(tree)) and step.was:
        names.append(f'"{step.was}"' if tree.kind == "wait" else f'step: "{step.was}"')
    return "@retired " * tree.is_retired + (f"@was({', '.join(names)}) " if names else "")


def indented(texts):
    return "".join("\n" + text for text in texts).replace("\n", "\n    ")


def text_of(tree):
    parts = [text_of(part) for part in tree.parts]
    if tree.kind == "block":
        return indented(parts)
    if tree.kind == "workflow":
        outside = [text_of(part) for part in tree.find("const", "pure")]
        members = [text_of(part) for part in tree.find("field", *FUNCTIONS)]
        head = f"grain {tree.name}(id: i64) implements Workflow[Job, i64] do"
        return "\n".join([*outside, head + indented(members), "end\n"])
    return annotations(tree) + FORMATS[tree.kind].format(*parts, name=tree.name,
                                                         all=", ".join(parts))


def program(workflows):
    prelude = Path(__file__).with_name("prelude.jan").read_text()
    return "\n".join([prelude, *map(text_of, workflows)])
