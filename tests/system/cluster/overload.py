"""Runs the standing workload of overload, and the tests of full outboxes, in the simulator."""

from pathlib import Path

from processes import expect_output

FOLDER = Path(__file__).parent


def simulate(source, nodes, *options):
    print(expect_output("passed", "janusc", "test", "--sim", "--seed=1", "--time=30h",
                        "--nodes", nodes, *options, FOLDER / source))


for count in "1", "3":
    simulate("full_outbox.jan", count)
simulate("overload.jan", "1")
# Posts and steps are left out here, because simulating their backlog on three nodes takes minutes.
for kind in "asks", "keyed", "transactions", "chains", "browsers":
    simulate("overload.jan", "3", "--filter", kind)
