"""real_programs.py JANUSC FIRST_SEED COUNT: checks the model of random_edits.py against reality.

Three compiled releases run on one store, one after the other. Their instances must have the effects
that the interpreter predicts, whether a change is proven or not, and `schema diff --store` must
judge them as the model does.
"""

import json
import sys
import tempfile
from dataclasses import dataclass, replace
from pathlib import Path

from interpreter import Instance, Run
from releases import NO_HISTORY, History, Releases
from resolver import resolve
from syntax import STEPS, named, node

INSTANCES_PER_WORKFLOW = 12
CANDIDATES_PER_WORKFLOW = 6


def add_ticks(history):
    """Adds a call before each statement with a step, at which a release can hold an instance."""
    for tree in history.trees:
        for block in tree.find("block"):
            block.parts = [each for statement in block.parts for each in
                           [node("tick")] * bool(statement.find(*STEPS, "call")) + [statement]]
        tree.parts.insert(0, named("field", "ticks", named("int", 0)))
    history.versions = [resolve(tree) for tree in history.trees]
    return history


def places_to_hold(run):
    """Returns the steps that have waited for their outcome, and whose next segment has a tick."""
    ticks_afterwards = [stop.ticks for stop in run.stops[1:]] + [run.state.ticks]
    return [stop for stop, ticks in zip(run.stops, ticks_afterwards)
            if stop.kind in ("run", "ask", "join") and ticks > stop.ticks
            and stop.result and stop.result[1] != "Cancelled"]


@dataclass(eq=False)
class Plan:
    """What the model predicts for one instance."""

    history: History
    start: Instance
    stops: list  # where the first release holds the instance, and where the second one does
    is_cancelled: bool  # It receives a `Cancel` while the first release holds it.
    last_run: Run

    def argument(self, release):
        """Returns the argument that tells the release what to do with the instance."""
        hold = self.stops[release].ticks + 1 if release < len(self.stops) else 0
        job = self.start.inputs["job.a"], self.start.inputs["job.b"]
        cancels, posts = int(self.is_cancelled and release == 0), len(self.report()[1])
        return ",".join(map(str, [hold, self.history.name, *job, cancels, posts]))

    def report(self):
        effects, status, value = self.last_run.outcome
        return [[list(effect[1:]) for effect in effects if effect[0] in kinds]
                for kinds in (("run", "ask"), ("post",))] + [str(value)]


def make_plan(history, key, verdicts):
    """Returns None if the instance would not end, or if a release is refused for it."""
    start = history.new_instance(key)
    is_cancelled = history.random.random() < 0.25
    run, stops = Run(history.versions[0], start), []
    for release in (1, 2):
        places = [stop for stop in places_to_hold(run)
                  if verdicts[release - 1].of(history.name, stop.step) != "refused"]
        if not places:
            break
        stops.append(history.random.choice(places))
        if is_cancelled and release == 1:
            stops[0] = replace(stops[0], first_cancelled=stops[0].visits + 1)
        run = Run(history.versions[release], stops[-1])
    ends = stops and run.outcome.status in ("return", "error")
    return Plan(history, start, stops, is_cancelled, run) if ends else None


def is_proven(releases, plan, old):
    """Judges the instance while the release `old` holds it."""
    stored = releases.stored_hashes(plan.history, plan.stops[0], plan.stops[old])
    new = releases.hashes(old + 1, plan.history, plan.stops[old])
    return stored.proves(new, restarts=False) and stored.proves(new, restarts=True)


def choose_histories(janusc, folder, first_seed, count):
    """Prefers workflows that are handed over twice, and that only the stored hashes can judge."""
    seeds = range(first_seed, first_seed + count * CANDIDATES_PER_WORKFLOW)
    histories = [add_ticks(History(seed)) for seed in seeds]
    releases = Releases(janusc, folder, histories, driver(histories))
    verdicts = [releases.diff(0, 1), releases.diff(1, 2)]

    def interest(history):
        plans = [make_plan(history, key, verdicts) for key in range(INSTANCES_PER_WORKFLOW)]
        plans = [plan for plan in plans if plan and len(plan.stops) == 2]
        return any(verdicts[1].of(history.name, plan.stops[1].step) == "proven"
                   and not is_proven(releases, plan, 1) for plan in plans), len(plans)

    return sorted(histories, key=interest)[-count:], verdicts


def steps_ahead(workflow, name):
    following = {step["name"]: step.get("next", []) for step in workflow["steps"]}
    ahead = list(following[name])
    for step in ahead:
        ahead += [each for each in following[step] if each not in ahead]
    return ahead


def compare_verdicts(releases, store, old, plans):
    """Returns the differences from `schema diff --store`, and the instances that it refuses."""
    verdicts, static = releases.diff(old, old + 1, "--store", store), releases.diff(old, old + 1)
    expected, undecided, refused = {}, set(), []
    for plan in (plan for plan in plans if old < len(plan.stops)):
        history, name, stop = plan.history, plan.history.name, plan.stops[old]
        stored = releases.stored_hashes(history, plan.stops[0], stop)
        # The tool also judges the steps that the instance can reach before the release.
        is_typical = stored == releases.hashes(old, history, stop) and stored.before != NO_HISTORY
        undecided |= {(name, step) for step in steps_ahead(releases.workflows[old][name], stop.step)
                      if not is_typical or static.of(name, step) != "proven"}
        if verdicts.of(name, stop.step) == "refused":
            refused.append(plan)
        elif is_proven(releases, plan, old):
            expected.setdefault((name, stop.step), "proven")
        else:
            expected[name, stop.step] = "review"
    expected = {place: verdict for place, verdict in expected.items()
                if verdict == "review" or place not in undecided}
    reviews = [place for place, verdict in expected.items() if verdict == "review"]
    hidden = sum(static.of(*place) == "proven" for place in reviews)
    print(f"release {old + 1}: {len(expected)} steps were compared, and {len(reviews)} need "
          f"review, {hidden} of them only because of the stored hashes")
    failures = [f"release {old + 1}, {place}: {verdicts.of(*place)} instead of {verdict}"
                for place, verdict in expected.items() if verdicts.of(*place) != verdict]
    if old > 0 and hidden == 0:
        failures.append("no verdict depends on the stored hashes; use other seeds")
    return failures, refused


def driver(histories):
    arms = "".join(f'        | "{each.name}" => {each.name}(id)\n' for each in histories)
    rows = " ++ ".join(f"{each.name}.by_status(.Stuck, limit: null)?"
                       ".map(|row| (row.id, row.error))" for each in histories)
    text = Path(__file__).with_name("real_programs.jan").read_text()
    return text.replace("        // ARMS\n", arms).replace("[] // ROWS", rows)


def main(janusc, folder, first_seed, count):
    histories, verdicts = choose_histories(janusc, folder, first_seed, count)
    releases = Releases(janusc, folder, histories, driver(histories))
    plans = []
    for history in histories * INSTANCES_PER_WORKFLOW:
        plans += filter(None, [make_plan(history, len(plans), verdicts)])
    store, failures, refused = folder / "store.db", [], []
    for release, source in enumerate(releases.sources):
        words = ["skip" if plan in refused else plan.argument(release) for plan in plans]
        output = releases.call("run", "--store", store, source, "--", *words, str(release))
        if release < 2:
            differences, more = compare_verdicts(releases, store, release, plans)
            failures, refused = failures + differences, refused + more
    for key, *report in map(json.loads, output.splitlines()):
        if report != plans[key].report():
            failures.append(f"{plans[key].history.name} has {report} instead of "
                            f"{plans[key].report()}, after {plans[key].stops}")
    compared, twice = len(output.splitlines()), sum(len(plan.stops) == 2 for plan in plans)
    print(f"{compared} instances were compared, and {twice} were handed over twice")
    if compared != len(plans) - len(refused) or twice < len(histories):
        failures.append("too few instances were compared")
    return "\n".join(f"FAILED: {failure}" for failure in failures) or None


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as work:
        sys.exit(main(sys.argv[1], Path(work), *map(int, sys.argv[2:])))
