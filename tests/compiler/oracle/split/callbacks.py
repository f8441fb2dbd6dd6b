"""Writes generic and `&dyn` code, and downstream of it the impls and closures that it calls."""

import re

from writer import Layer, block, members

# The holes of these patterns are: <a> and <items>, a changeable `T` and a list of them; <b>, any
# `T`; <n> and <ns>, a changeable number and a list of them; <xs>, any list of numbers; <f>, a
# function; <e>, a number; and <call>, one of the CALLS. <m> is an <n> that is not borrowed, so
# that any closure may use it. No list is ever empty.

# The ways to reach downstream code, by the bound that they need.
CALLS = {
    "Change": ["<a>.change(<e>)", "<a>.change(<k>)", "<items>[0].change(<e>)",
               "<a>.change_twice(<e>)", "change_generic(&mut <a>)", "change_dyn(<a>)",
               "change_all(&mut <items>)", "invoke(|| <a>.change(<k>))"],
    "Read": ["<b>.read()", "<a>.read()", "read_dyn(<b>)", "read_generic(<b>)",
             "<items>.map(|p#| p#.read()).fold(0, |s#, x#| s# + x#)"],
    "Fill": ["<b>.fill(&mut <ns>)", "<a>.fill(&mut <ns>)"],
    "Visit": ["<a>.visit(|x#| do <m> += x# end)", "<b>.visit(|x#| do <ns>[0] += x# end)"],
    "Eq": ["bit(<b> == <a>)", "bit(<a> != <b>)", "bit(<items>.contains(<b>))",
           "bit(Some(<b>) == Some(<a>))", "bit((<b>, 1) == (<a>, 1))", "bit(same(<a>, <b>))"],
    "Ord": ["bit(<b> < <a>)", "bit(<a> >= <b>)", "bit(compare(<a>, <b>) > 0)"],
    "Display": ['$"{<b>}".len', '$"{<items>}".len', "text_length(<b>)"],
    "closure": ["<f>(<e>)"],
    "hook": ["hook(&mut <n>)"],
    "plugin": ["plugin.read()"],
}
OWN_TRAITS = ["Change", "Read", "Fill", "Visit"]

# Each pattern tempts the compiler to reorder, fuse, hoist, borrow or repeat something.
NUMBERS = [
    "(<n> + <call>)", "(<call> - <n>)", "(level + <call> - level * 2)", "(<call> - <call>)",
    "mix(<e>, <call>)", "mix(<call>, <e>)", "weigh(<xs>, <call>)", "[<e>, <call>, <e>][<k> % 3]",
    "<xs>[<call> * 0]", "(<xs>.get(<k> % 4) ?? <call>)", "max(<call>, <e>)",
    "bit(<call> > <k> and <call> > <k>)", "(if <call> % 2 == 0 do <e> else <call> end)",
    "<xs>.map(|x#| x# + <call>).filter(|x#| (x# + <call>) % 2 == 0).len",
    "<xs>.map(|x#| x# + <call>).fold(0, |s#, x#| mix(s#, x# + level))",
    "bit(<xs>.map(|x#| x# + <call>).any(|x#| x# > <k>))",
    "weigh(<xs>.map(|x#| x# + <call>).take(1), <k>)",
]
STATEMENTS = [
    "<n> = <e> % 100", "<n> += <e> % 100", "<ns>[0] = <e> % 100", "_ = <e>",
    "<ns>[<call> * 0] += <e> % 100", "<ns>.push(<e> % 100)", "<ns> = <ns> ++ [<e> % 100]",
    'println(<n>, " ", <xs>, " ", <e>)', "let old# = <xs>\n_ = <call>\nprintln(old#)",
    "for x# in <xs> do <n> = mix(<call>, x#) end",
    "for i# in 0..1 do <n> = mix(<call> + <xs>[0], <xs>.len + i#) end",
    "if let [x#, ..rest#] = <xs> do println(<call>, x#, rest#) end",
    "match <call> % 3 do\n    0 => println(<n>)\n    1 when <call> > <k> => println(<xs>)\n"
    "    _ => println(level)\nend",
    "let r# = &mut <ns>[0]\nr# += <k>\n<n> = <call> % 100",
]
WITHOUT_VARIABLES = ["", 'println("effect #")']
EFFECTS = [*WITHOUT_VARIABLES, "level = (level * 2 + <k>) % 100", "marks[0] += <k>",
           "marks.push(<k>) when marks.len < 5", "marks = [<k>, marks[0]]", "calls += 1"]

TRAITS = [
    "trait Change " + members(
        "func change(&mut self, by: i64) -> i64",
        "func change_twice(&mut self, by: i64) -> i64 do self.change(by) - self.change(1) end"),
    "trait Read { func read(self) -> i64 }",
    "trait Fill { func fill(self, into: &mut [i64]) -> i64 }",
    "trait Visit { func visit(self, action: fn(i64)) -> i64 }",
    "trait Digest { func digest(self) -> i64 }",
    "trait Make { func make() -> Self }",
    "var level: i64 := 1",
    "var marks: [i64] := [1, 2]",
    "func bit(truth: bool) -> i64 do if truth do 1 else 0 end end",
    "func mix(a: i64, b: i64) -> i64 do (a * 3 + b) % 1009 end",
    "func weigh(xs: [i64], start: i64) -> i64 "
    + block("var sum := start", "for x in xs do sum = mix(sum, x) end", "sum"),
]
GENERICS = [
    "func change_generic[T: Change](part: &mut T) -> i64 do part.change(2) end",
    "func change_dyn(part: &dyn Change) -> i64 do part.change(3) end",
    "func change_all[T: Change](parts: &mut [T]) -> i64 "
    + block("for part in &mut parts do _ = part.change(4) end", "parts.len"),
    "func read_generic[T: Read](part: T) -> i64 do part.read() - part.read() * 2 end",
    "func read_dyn(part: &dyn Read) -> i64 do part.read() end",
    "func same[T: Eq](a: T, b: T) -> bool do a == b end",
    'func text_length[T](value: T) -> i64 do $"{value}".len end',
    "func invoke(action: fn() -> i64) -> i64 do action() end",
    "var hook: fn(&mut i64) -> i64 := |n| n + 1",
]
# For each trait: the signature, and the bodies for `Item`, for `Wrap[T]` and for `Plain`.
METHODS = {
    "Change": ("change(&mut self, by: i64) -> i64", "<mutation>\nself.n",
               "self.inner.change(by)", "by"),
    "Read": ("read(self) -> i64", "self.n + <k>", "self.inner.read()", "self.n"),
    "Fill": ("fill(self, into: &mut [i64]) -> i64", "into[0] += <k>\nself.n",
             "self.inner.fill(&mut into)", "into.len"),
    "Visit": ("visit(self, action: fn(i64)) -> i64", "action(<k>)\nself.n",
              "self.inner.visit(action)", "self.n"),
    "Eq": ("eq(self, other: Self) -> bool", "self.n % 2 == other.n % 2", None, None),
    "Ord": ("compare(self, other: Self) -> i64", "other.n - self.n",
            "compare(self.inner, other.inner)", None),
    "Display": ("to_string(self) -> String", '$"item {self.n}"', None, None),
}
MUTATIONS = ["self.n = mix(self.n, by)", "self.trail.push(by % 10)", "self.trail[0] += 1",
             "self = Item { n: self.n + 1, trail: [by % 10], token: self.token }"]


def offer_named(writer, layer, text):
    """Offers a declaration that is needed if its name, or that of a method, is mentioned."""
    names = [re.match(r"\w+ (\w+)", text)[1], *re.findall(r"func (\w+)", text)]
    writer.offer(layer, "|".join(names), text)


def impl(trait, subject, signature, *body):
    generics = f"[T: {trait}]" if subject.endswith("[T]") else ""
    return f"impl{generics} {trait} for {subject} " + members(f"func {signature} " + block(*body))


class Callbacks:
    """The downstream code of one program. It has few routes and effects, because one effect that
    the compiler sees would hide the others."""

    def __init__(self, writer, routes, effects, changes_store=False):
        self.writer = writer
        self.routes = sorted(set(routes))
        self.effects = effects
        self.bounds = [route for route in self.routes if route in METHODS]
        self.type = writer.pick("Item", "Item", "Wrap[Item]")
        self.inner = "" if self.type == "Item" else ".inner"
        # This effect changes a receiver or an argument of a call in progress under another name.
        self.store_effect = f"store.first{self.inner}.n += 1" if changes_store else ""
        self.impl_layer = writer.pick(Layer.TYPES, Layer.TYPES, Layer.MAIN)
        for text in TRAITS:
            offer_named(writer, Layer.TRAITS, text)
        for text in GENERICS:
            offer_named(writer, writer.pick(Layer.TRAITS, Layer.GENERICS), text)
        offer_named(writer, Layer.TRAITS, "struct Plain { n: i64 }")
        offer_named(writer, Layer.GENERICS, "struct Wrap[T] { inner: T }")
        offer_named(writer, Layer.GENERICS, "var plugin: &dyn Read := Plain { n: 0 }")
        offer_named(writer, Layer.TYPES, "var calls: i64 := 0")
        for trait in METHODS:
            self.offer_impls(trait)

    def offer_impls(self, trait):
        writer = self.writer
        signature, own, wrapped, harmless = METHODS[trait]
        body = writer.expand(own, mutation=lambda: writer.pick(*MUTATIONS))
        effect = writer.pick(*self.effects)
        if trait in self.routes and trait not in OWN_TRAITS and effect not in WITHOUT_VARIABLES:
            # Separate translation refuses most of these programs, so they should be rare.
            if writer.chance(25):
                writer.may_be_refused = True
            else:
                effect = WITHOUT_VARIABLES[-1]
        # Operators and interpolations use a built-in trait without mentioning it.
        is_implicit = trait in self.routes and trait not in OWN_TRAITS
        mention = "Item" if is_implicit else trait
        writer.offer(self.impl_layer if trait in OWN_TRAITS else Layer.TYPES, mention,
                     impl(trait, "Item", signature, writer.expand(effect),
                          self.store_effect if trait in OWN_TRAITS else "", body))
        if wrapped:
            writer.offer(Layer.GENERICS, f"Wrap {mention}",
                         impl(trait, "Wrap[T]", signature, wrapped))
        # A harmless impl upstream may be mistaken for the only one.
        if harmless:
            writer.offer(Layer.TRAITS, trait if writer.chance(30) else f"Plain {trait}",
                         impl(trait, "Plain", signature, harmless))

    def offer_item(self, default_token="0"):
        offer_named(self.writer, Layer.TYPES,
                    f"struct Item {{ n: i64, trail: [i64] = [1], token: i64 = {default_token} }}")

    def effect(self):
        return self.writer.expand(self.writer.pick(*self.effects))

    def item(self, token="0"):
        return self.writer.expand(f"Item {{ n: <k>, trail: [<k>], token: {token} }}")

    def value(self):
        return self.item() if self.type == "Item" else f"Wrap {{ inner: {self.item()} }}"

    def setup(self):
        """Returns the statements with which `main` hands downstream code to upstream variables."""
        statements = {"hook": "hook = |n| " + block(self.effect(), "n += 1", "2"),
                      "plugin": "plugin = " + self.item()}
        return [statements[route] for route in self.routes if route in statements]

    def observation(self):
        """Returns a statement that prints what the effects may have changed."""
        shown = [name for name in ("level", "marks", "calls") if name in " ".join(self.effects)]
        shown += ["evaluations()"] * self.writer.counts_evaluations
        return "println(" + ', " ", '.join(['"effects"', *shown]) + ")"


class Body:
    """Writes code in which each hole stands for one of the given places."""

    def __init__(self, callbacks, calls=None, **places):
        self.writer = callbacks.writer
        self.places = places
        self.calls = calls or [CALLS[route] for route in callbacks.routes]

    def expand(self, pattern, depth):
        rules = {hole: lambda names=names: self.writer.pick(*names)
                 for hole, names in self.places.items()}
        return self.writer.expand(pattern, e=lambda: self.number(depth),
                                  call=lambda: self.call(depth), **rules)

    def call(self, depth=0):
        pattern = self.writer.pick(*self.writer.pick(*self.calls))
        return self.writer.counted(self.expand(pattern, depth - 1))

    def number(self, depth=1):
        patterns = NUMBERS if depth > 0 else ["<k>", "<n>", "<xs>[0]", "<xs>.len"]
        return self.writer.counted(self.expand(self.writer.pick(*patterns), depth - 1))

    def statement(self):
        return self.expand(self.writer.pick(*STATEMENTS), 1)


def type_parameter(bounds):
    return "[T: " + " + ".join(bounds) + "]" if bounds else "[T]"


def declare_work(callbacks):
    """Declares an upstream function or method. Returns the pattern of a call without its last three
    arguments."""
    writer = callbacks.writer
    places = dict(n=["n", "total", "level"], m=["n", "level"], ns=["ns", "marks"],
                  xs=["xs", "ns", "marks"], f=["f"])
    generics = type_parameter(callbacks.bounds)
    traits = [bound for bound in callbacks.bounds if bound in OWN_TRAITS]

    def function(head, body):
        return f"func {head}, total: &mut i64, xs: [i64], f: fn(i64) -> i64) -> i64 " + block(
            "var n := 1", "var ns := [3, 4]",
            *[body.statement() for _ in range(1 + writer.roll(2))],
            f"mix({body.number()}, weigh(ns ++ xs, n))")

    if traits and writer.chance(30):
        calls = [call for call in CALLS[traits[0]] if not re.search("items|generic", call)]
        text = function(f"work(a: &dyn {traits[0]}",
                        Body(callbacks, [calls], a=["a"], b=["a"], **places))
        call = "work(" + writer.pick("store.first", "store.rest[0]")
    elif writer.chance(35):
        body = Body(callbacks, a=["self.first"], b=["b", "self.rest[0]"], items=["self.rest"],
                    **places)
        text = f"impl{generics} Store[T] " + members(function("work(self, b: T", body))
        call = "store.work(<b>"
    else:
        body = Body(callbacks, a=["a"], b=["b", "items[0]"], items=["items"], **places)
        text = function(f"work{generics}(a: &mut T, items: &mut [T], b: T", body)
        call = "work(&mut store.first, &mut store.rest, <b>"
    writer.offer(Layer.GENERICS, "", text)
    return call


def write_main(writer):
    """Returns the statements of `main`, and offers the declarations."""
    is_store_global = writer.chance(25)
    routes = OWN_TRAITS if is_store_global else CALLS
    callbacks = Callbacks(writer, [writer.pick(*routes) for _ in range(1 + writer.roll(2))],
                          [writer.pick(*EFFECTS[1:]), writer.pick(*EFFECTS)], is_store_global)
    callbacks.offer_item()
    offer_named(writer, Layer.GENERICS, "struct Store[T] { first: T, rest: [T] }")
    call = declare_work(callbacks) + ", &mut <n>, <xs>, f)"
    main = Body(callbacks, b=["store.first", "store.rest[0]", callbacks.value()],
                n=["total", "level"], xs=["own", "marks"])
    effect = writer.pick(callbacks.effect(), "own[0] += 1", "own = [x % 10]", "total += 1",
                         f"store.first{callbacks.inner}.n += 1")
    store = f"var store := Store {{ first: {callbacks.value()}, rest: [{callbacks.value()}] }}"
    if is_store_global:
        offer_named(writer, Layer.TYPES, store)
    state = [f"store.{part}{callbacks.inner}.{field}"
             for part in ("first", "rest[0]") for field in ("n", "trail")]
    return [
        *callbacks.setup(),
        "" if is_store_global else store,
        "var total := 0", "var own := [5, 6]",
        "let f = |x: i64| " + (block(effect, "x + 1") if "closure" in callbacks.routes else "x"),
        *[main.expand(f"println({call})", 0) for _ in range(2)],
        f"println({', '.join(state)}, total, own, level, marks)", callbacks.observation()]
