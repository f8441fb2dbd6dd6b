"""Writes code that passes C++ objects around, and prints which of them are still alive.

A value that holds a resource lives until its variable's scope ends or the variable is overwritten.
The programs look only between statements, because the language leaves open when a temporary ends.
"""

import dataclasses

from callbacks import impl, offer_named
from writer import Layer, block, members

OBSERVE = 'println("live ", live_resources())'


@dataclasses.dataclass
class Holder:
    """A type that holds a `<T>`. In its patterns, <x> is a `<T>` and <h> is a holder."""
    type: str
    make: str
    part: str = "<x>"
    changes: tuple = ()
    binding: str = ""  # the head of a block, which binds the `<T>` to <v>


HOLDERS = [
    Holder("[<T>]", "[<x>]", "<h>[0]",
           ("<h>.push(<x>)", "<h>[0] = <x>", "<h> = <h> ++ [<x>]", "<h> = with_item(<h>, <x>)",
            "<h> = <h>.take(1)", "<h> = <h>.reversed()", "_ = <h>.pop() when <h>.len > 1"),
           "for <v> in <h>"),
    Holder("?<T>", "Some(<x>)", "(<h> ?? <x>)", ("<h> = null",), "if let Some(<v>) = <h>"),
    Holder("(<T>, i64)", "(<x>, <k>)", "<h>.0", ("<h>.0 = <x>",)),
    Holder("Pair[<T>]", "Pair { left: <x>, right: <x> }", "<h>.left",
           ("<h>.left = <x>", "<h>.shift(<x>)", "<h> = <h>.with_left(<x>)")),
    Holder("Slot[<T>]", "Slot.Full(<x>)", "<x>", ("<h> = Slot.Empty",),
           "if let Slot.Full(<v>) = <h>"),
    Holder("HashMap[i64, <T>]", "{1: <x>}", "(<h>.get(1) ?? <x>)",
           ("<h>.set(<k> % 2, <x>)", "_ = <h>.remove(1)")),
    Holder("fn() -> <T>", "capture(<x>)", "<h>()"),
]
UPSTREAM = [
    "struct Pair[T] { left: T, right: T }",
    "enum Slot[T] { Empty, Full(T) }",
    "trait Keep { func look(self) }",
    "func capture[T](value: T) -> fn() -> T do || value end",
    "func identity[T](value: T) -> T do value end",
    "func with_item[T](list: [T], item: T) -> [T] do list ++ [item] end",
    "func overwrite[T](place: &mut T, value: T) do place = value end",
    f"func inspect[T](value: T) do {OBSERVE} end",
    "func consume[T](value: T, other: T) " + block("var own := value", "own = other", OBSERVE),
]
PAIR_METHODS = "impl[T] Pair[T] " + members(
    "func shift(self, item: T) " + block("self.right = self.left", "self.left = item"),
    "func with_left(self, item: T) -> Pair[T] do Pair { left: item, right: self.right } end")


@dataclasses.dataclass
class Variable:
    name: str
    is_holder: bool
    is_mutable: bool = False


@dataclasses.dataclass
class Scope:
    writer: object
    holder: Holder
    element: str  # the type for <T>
    new_element: str
    variables: list

    def expand(self, pattern, holder="", name=""):
        return self.writer.expand(pattern, T=lambda: self.element, x=lambda: self.value(False),
                                  h=lambda: holder, v=lambda: name)

    def value(self, is_holder):
        variable = self.writer.pick(None, *self.variables[-3:])
        if variable and variable.is_holder == is_holder:
            return f"identity({variable.name})" if self.writer.chance(15) else variable.name
        if is_holder:
            return self.expand(self.holder.make)
        return self.expand(self.holder.part, variable.name) if variable else self.new_element

    def declaration(self, is_holder):
        variable = Variable(self.writer.fresh("v"), is_holder, self.writer.chance(60))
        declared = f"{variable.name}: {self.expand(self.holder.type if is_holder else '<T>')}"
        value = self.value(is_holder)
        self.variables.append(variable)
        return f"var {declared} := {value}" if variable.is_mutable else f"let {declared} = {value}"

    def nested(self, variable):
        inner = dataclasses.replace(self, variables=[*self.variables])
        head = self.writer.pick("if true", "for _ in 0..1", "let action# = ||")
        if variable.is_holder and self.holder.binding:
            name = self.writer.fresh("v")
            head = self.expand(self.holder.binding, variable.name, name)
            # The block may work on a temporary copy, so it must leave the original alone.
            inner.variables.remove(variable)
            inner.variables.append(Variable(name, False))
        text = f"{head} " + block(*inner.statements(2, may_nest=False))
        return self.writer.expand(text + ("\naction#()" if "action" in head else ""))

    def statement(self, may_nest):
        writer = self.writer
        variable = writer.pick(*self.variables)
        name = variable.name
        if writer.chance(25):
            return self.declaration(writer.chance(60))
        if may_nest and writer.chance(30):
            return self.nested(variable)
        other = self.value(variable.is_holder)
        if variable.is_mutable and writer.chance(75):
            changes = self.holder.changes if variable.is_holder else ()
            return self.expand(
                writer.pick(f"<h> = {other}", f"overwrite(&mut <h>, {other})", *changes), name)
        twin = writer.pick(*[v for v in self.variables if v.is_holder == variable.is_holder])
        return writer.pick(f"inspect({name})", f"consume({name}, {twin.name})",
                           f"_ = identity({name})", f"_ = [{name}].len")

    def statements(self, count, may_nest=True):
        return [line for _ in range(count) for line in (self.statement(may_nest), OBSERVE)]


def write_main(writer):
    """Returns the statements of `main`, and offers the declarations."""
    for text in UPSTREAM:
        offer_named(writer, Layer.TRAITS, text)
    writer.offer(Layer.TRAITS, "shift|with_left", PAIR_METHODS)
    offer_named(writer, Layer.TYPES, "struct Owner { resource: Resource }")
    offer_named(writer, Layer.TYPES,
                "func kept() -> &dyn Keep do Owner { resource: acquire() } end")
    writer.offer(Layer.TYPES, "Keep", impl("Keep", "Owner", "look(self)", OBSERVE))
    element, new_element = writer.pick(
        ("Resource", "acquire()"), ("Resource", "acquire()"),
        ("Owner", "Owner { resource: acquire() }"), ("&dyn Keep", "kept()"))
    holder = writer.pick(HOLDERS[0], *HOLDERS)

    is_generic = element == "Owner" or writer.chance(60)
    work = Scope(writer, holder, "T" if is_generic else element, "make()",
                 [Variable("held", True)])
    head = work.expand(f"(held: {holder.type}, make: fn() -> <T>) -> {holder.type} ")
    writer.offer(Layer.GENERICS, "", f"func work{'[T]' if is_generic else ''}{head}" + block(
        work.declaration(False), "sleep(0)" if writer.chance(15) else "", *work.statements(4),
        "return " + work.value(True)))

    main = Scope(writer, holder, element, new_element, [])
    first = main.declaration(True)
    held = main.variables[0]
    target = writer.pick("_", "let result", held.name if held.is_mutable else "_")
    return ["if true " + block(first, *main.statements(2),
                               f"{target} = work({held.name}, || {new_element})", OBSERVE,
                               *main.statements(1)), OBSERVE]
