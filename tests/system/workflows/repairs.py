"""Repairing rows with `janusc state` leaves no workflow waiting forever."""

from pathlib import Path

from nodes import configure
from processes import Process, attempt, expect, run, shifted_clock, wait_until
from sqlite_store import on_grains

configure(store="flows.db")
PROGRAM = ["janusc", "run", Path(__file__).with_name("repairs.jan")]
STATE = ["janusc", "state"]


def tell(program, *lines):
    for line in lines:
        program.send(line)
        program.await_log(f"^{line} has ended")


def expect_outcomes(program, **outcomes):
    for name, outcome in outcomes.items():
        tell(program, f"await {name}")
        expect(program.logged(f"^{name}: {outcome}"), f"expected {outcome} for {name}")


def damage(name):
    key = f"x'{name.encode().hex()}'"
    change = f"UPDATE grains SET bytes = substr(bytes, 2) WHERE instr(key, {key}) > 0"
    expect(on_grains("flows.db", change) == 1, f"{name} has no single row")


first = Process(PROGRAM, "first.log", reads_input=True)
children = "restored", "removed", "torn", "wiped", "mangled"
tell(first, "start order order", "start purchase order", *(f"start {c} child" for c in children))
first.await_log("the stock is asked")
Path("flows.dump").write_text(run(*STATE, "dump") + "\n")
Path("restocked").touch()
tell(first, "await order", "await purchase")
tell(first, *(f"start parent{number} {child}" for number, child in enumerate(children)))
tell(first, "start early unborn")
wait_until(lambda: not run(*STATE, "outbox", "ls"), "the children know their parents")
first.kill()

refusal = attempt(*STATE, "restore", "flows.dump", "repairs.Flow", "order").stderr
expect("waits at the step 'take'" in refusal, f"the restore has said: {refusal}")
refusal = attempt(*STATE, "set", "repairs.Flow", "restored", "status", '"Done"').stderr
expect("only shows where the workflow is" in refusal, f"the change has said: {refusal}")
run(*STATE, "restore", "flows.dump", "repairs.Flow", "restored")
run(*STATE, "rm", "repairs.Flow", "removed")

second = Process(PROGRAM, "second.log", reads_input=True)
tell(second, "cancel restored")
expect_outcomes(second, order="Ok.*done", parent0="Err.*Cancelled", parent1="Err.*ActorDead")
second.kill()

# A damaged row does not name its parents, so they have to notice the repair by themselves.
damage("mangled")
damage("purchase")
run(*STATE, "restore", "flows.dump")
damage("torn")
damage("wiped")
run(*STATE, "restore", "flows.dump", "repairs.Flow", "torn")
run(*STATE, "rm", "repairs.Flow", "wiped")

third = Process(PROGRAM, "third.log", env=shifted_clock("+1h"), reads_input=True)
tell(third, "cancel torn", "cancel mangled")
expect_outcomes(third, purchase="Err.*NodeLost")
expect_outcomes(third, parent2="Err.*Cancelled", parent3="Err.*ActorDead", parent4="Err.*Cancelled")

# A child that has not started yet must not be taken for a removed one.
wait_until(lambda: not run(*STATE, "outbox", "ls"), "the parents have repeated their joins")
tell(third, "start unborn order")
expect_outcomes(third, early="Ok.*done")
