"""Writes a grain whose state is changed or initialised by code in other modules."""

from callbacks import (CALLS, EFFECTS, WITHOUT_VARIABLES, Body, Callbacks, impl, offer_named,
                       type_parameter)
from writer import Layer, block

RANDOM = "random.int(1, 4000000000000000000)"
VARYING = [RANDOM, RANDOM, "foreign_token()", "next_serial()", "boot_token", "clock_token()"]
SOURCES = [
    "var serial: i64 := 100",
    "func next_serial() -> i64 " + block("serial += 1", "serial"),
    f"let boot_token = {RANDOM}",
    # The loop ensures that no two tokens are equal.
    "func clock_token() -> i64 "
    + block("let start = time.millis()", "while time.millis() == start do end", "time.millis()"),
]
# Each route has the fields that obtain the token, the expression that reads it, and the bounds.
TOKEN_ROUTES = [
    ("var state: <T> := <T>.make()", "state.origin()", ["Make", "Origin"]),
    ("var state: <T> := made[<T>]()", "state.origin()", ["Make", "Origin"]),
    ("var state: <T>", "state.origin()", ["Origin"]),
    ("var state: <T>\nvar token: i64 := state.draw()", "token", ["Draw"]),
    ("var state: <T>\nvar token: i64 := draw_dyn(state)", "token", ["Draw"]),
    ("var state: <T>\n@transient var drawn: i64 := draw_generic(state)\nvar token: i64 := drawn",
     "token", ["Draw"]),
    ("var state: <T>\nvar token: i64 := invoke(|| <T>.make().origin())", "token",
     ["Make", "Origin"]),
    ("var state: <T>\nvar token: i64 := token_source()", "token", []),
]
UPSTREAM = [
    "trait Origin { func origin(self) -> i64 }",
    "trait Draw { func draw(self) -> i64 }",
    "func made[U: Make]() -> U do U.make() end",
    "func draw_dyn(part: &dyn Draw) -> i64 do part.draw() end",
    "func draw_generic[U: Draw](part: U) -> i64 do part.draw() end",
    "var token_source: fn() -> i64 := || 0",
]
# The steps from 0 to CHANGING_STEPS - 1 call downstream code.
CHANGING_STEPS = 3
KILL, DEACTIVATE, TOKEN, STATE = -1, -2, 8, 9
DRIVER = block(
    "if step < 0 " + block(f"target.kill() when step == {KILL}",
                           f"target.deactivate() when step == {DEACTIVATE}",
                           "cluster.idle()", "continue"),
    "let reply = target.ask(.Run { step: step }, timeout: 50000) ?? -1",
    f'println("token ", reply) when step == {TOKEN}',
    f'println("state ", reply) when step == {STATE}',
    f'println("reply ", reply) when step < {CHANGING_STEPS}')


def offer_state_impls(callbacks, source):
    writer = callbacks.writer
    for trait, signature, own, wrapped in [
            ("Make", "make() -> Self", callbacks.item(source), "Wrap { inner: T.make() }"),
            ("Origin", "origin(self) -> i64", "self.token", "self.inner.origin()"),
            ("Draw", "draw(self) -> i64", source, "self.inner.draw()"),
            ("Digest", "digest(self) -> i64", "weigh(self.trail, self.n)", "self.inner.digest()")]:
        writer.offer(callbacks.impl_layer, trait, impl(trait, "Item", signature, own))
        writer.offer(Layer.GENERICS, f"Wrap {trait}", impl(trait, "Wrap[T]", signature, wrapped))
    for text in SOURCES:
        offer_named(writer, Layer.TYPES, text)
    for text in UPSTREAM:
        offer_named(writer, Layer.TRAITS, text)


def behaviour(callbacks):
    """Returns the members and the arms that call downstream code. Most of them change nothing by
    themselves, so that the commit depends on what the compiler assumes about that code."""
    writer = callbacks.writer
    body = Body(callbacks, a=["state"], b=["state"], items=["others"], n=["count"], ns=["history"],
                m=["count"], xs=["history"])
    members, arms = [], []
    for step in range(CHANGING_STEPS):
        number = body.number() if writer.chance(15) else body.call()
        if writer.chance(25):
            members.append(f"func own{step}() -> i64 do {number} end")
            number = f"own{step}()"
        head = f"| Run {{ step: {step}, reply }}"
        if writer.chance(20):
            arms.append(f"{head} when {number} % 2 == 0 => reply.send(0)")
        else:
            arms.append(f"{head} => " + block(body.statement() if writer.chance(10) else "",
                                              f"reply.send({number})"))
    if writer.chance(15):
        members.append(writer.pick("on_activate ", "on_deactivate ") + block("_ = " + body.call()))
    return members, arms


def steps(writer):
    """Returns the steps before the process is killed. The token is read first, because a change of
    the state would store it anyway."""
    chosen = [TOKEN]
    if writer.chance(85):
        chosen += [writer.pick(KILL, DEACTIVATE), TOKEN]
        for _ in range(3):
            chosen += [writer.roll(CHANGING_STEPS),
                       *writer.pick([], [KILL, STATE], [KILL, STATE], [DEACTIVATE, STATE])]
        chosen.append(writer.roll(CHANGING_STEPS))
    return chosen


def write_main(writer):
    """Returns the statements of `main`, and offers the declarations."""
    routes = [writer.pick("Change", "Change", "Change", "Fill", "Visit", "hook")]
    if writer.chance(40):
        routes.append(writer.pick(*[route for route in CALLS if route != "closure"]))
    callbacks = Callbacks(writer, routes, ["", writer.pick("", "", writer.pick(*EFFECTS))])
    source = writer.pick(*VARYING) if writer.chance(70) else "7"
    fields, token, bounds = writer.pick(*TOKEN_ROUTES)
    callbacks.offer_item(source if bounds == ["Origin"] else "0")
    offer_state_impls(callbacks, source)

    members, arms = behaviour(callbacks)
    digest = "state.digest()"
    for name, declaration, summary in [("others", "[<T>] := [state]", "others[0].digest()"),
                                       ("count", "i64 := 0", "count"),
                                       ("history", "[i64] := [1, 2]", "weigh(history, 0)")]:
        if name in " ".join(members + arms).replace("counted", ""):
            fields += f"\nvar {name}: {declaration}"
            digest = f"mix({digest}, {summary})"
    # A state of more than 1 KiB is stored as changes.
    if writer.chance(25):
        fields += '\nvar ballast: String := "x".repeat(1500)'
    arms += [f"| Run {{ step: {TOKEN}, reply }} => reply.send({token})",
             f"| Run {{ step: _, reply }} => reply.send({digest})"]

    is_generic = writer.chance(80)
    if is_generic and (source == "next_serial()" or callbacks.effects[1] not in WITHOUT_VARIABLES):
        writer.may_be_refused = True
    generics = type_parameter(["Digest", *bounds, *callbacks.bounds]) if is_generic else ""
    fields = fields.replace("<T>", "T" if is_generic else callbacks.type)
    writer.offer(Layer.GENERICS if is_generic else callbacks.impl_layer, "",
                 f"@persist(.turn)\ngrain Entity{generics}(key: i64) implements StepMsg "
                 + block(fields, *members, "receive " + block(*arms)))
    return [
        *callbacks.setup(),
        f"token_source = || {source}" if "token_source" in fields else "",
        f"let target = Entity{f'[{callbacks.type}]' if is_generic else ''}(7)",
        f"let steps = if is_restarted() do {[TOKEN, STATE, KILL]} else {steps(writer)} end",
        "for step in steps " + DRIVER, callbacks.observation(),
        "kill_process() unless is_restarted()"]
