"""Repairing one row with `janusc state` leaves no workflow waiting forever."""

from pathlib import Path

from nodes import configure
from processes import Process, attempt, expect, run, wait_until

configure(store="flows.db")
PROGRAM = ["janusc", "run", Path(__file__).with_name("repairs.jan")]


def tell(program, *lines):
    for line in lines:
        program.send(line)
        program.await_log(f"^{line} has ended")


first = Process(PROGRAM, "first.log", reads_input=True)
tell(first, "start order order", "start restored child", "start removed child")
first.await_log("the stock is asked")
Path("flows.dump").write_text(run("janusc", "state", "dump") + "\n")
Path("restocked").touch()
tell(first, "await order", "start parent1 restored", "start parent2 removed")
wait_until(lambda: not run("janusc", "state", "outbox", "ls"), "the children know their parents")
first.kill()

refusal = attempt("janusc", "state", "restore", "flows.dump", "repairs.Flow", "order").stderr
expect("waits at the step 'take'" in refusal, f"the restore has said: {refusal}")
run("janusc", "state", "restore", "flows.dump", "repairs.Flow", "restored")
run("janusc", "state", "rm", "repairs.Flow", "removed")

second = Process(PROGRAM, "second.log", reads_input=True)
tell(second, "cancel restored", "await order", "await parent1", "await parent2")
for outcome in "order: Ok.*done", "parent1: Err.*Cancelled", "parent2: Err.*ActorDead":
    expect(second.logged(outcome), f"expected {outcome}")
