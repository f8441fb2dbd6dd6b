"""Hands instances over between randomly edited workflows, wherever janusc proves the change.

Each seed is one workflow with three releases. A proven instance must have the effects that it would
have had without the handover, or those of the new release alone. By induction, an instance whose
handovers are all proven has the effects of one release.
"""

import argparse
import difflib
import sys
import tempfile
from collections import Counter
from pathlib import Path

from interpreter import Run
from releases import History, Releases, has_entered_step
from syntax import text_of

WORKFLOWS_PER_PROGRAM = 250
PLAIN_RUNS, CANCELLED_RUNS = 5, 2
# The pairs of releases that are compared. They include a skipped release and a rollback.
PAIRS = [(0, 1), (1, 2), (0, 2), (1, 0)]
# A check that proves nothing would have no violations. These are the smallest shares that pass.
MIN_PROVEN_STEPS, MIN_PROVEN_THIRD_RELEASES = 0.6, 0.5


class Test:
    def __init__(self, trusted):
        self.trusted = trusted  # the verdicts that count as a proof
        self.counts = Counter()
        self.violations = {}  # the first report for each workflow

    def check_program(self, releases, histories):
        verdicts = {pair: releases.diff(*pair) for pair in PAIRS}
        for history in histories:
            for old, edits in enumerate(history.edits):
                found = [verdicts[old, old + 1].of(history.name, step)
                         for step in history.versions[old].scopes]
                self.counts.update(f"{verdict} steps" for verdict in found)
                self.counts.update(releases=1, edits=len(edits), steps=len(found))
            starts = [history.new_instance(key) for key in range(PLAIN_RUNS)]
            starts += [history.new_instance(key, history.random.randint(2, 6))
                       for key in range(CANCELLED_RUNS)]
            for start in starts:
                self.check_instance(releases, verdicts, history, start)

    def check_instance(self, releases, verdicts, history, start):
        alone = [Run(version, start) for version in history.versions]
        if any(run.outcome.status == "endless" for run in alone):
            return

        def hand_over(stop, path, staying, verdict):
            """Continues in the last release of the path, and checks what the verdict promises."""
            run = Run(history.versions[path[-1]], stop)
            allowed = [staying.outcome, alone[path[-1]].outcome]
            if verdict in self.trusted:
                self.counts[f"proven handovers across {len(path)} releases"] += 1
                self.counts["proven handovers that distinguish the releases"] += len({*allowed}) - 1
                if run.outcome not in allowed or run.outcome.status == "stuck":
                    self.report(history, path, stop, run.outcome, allowed)
            elif run.outcome.status == "stuck":
                self.report(history, path, stop, run.outcome, ["anything but a stuck instance"])
            return run

        for old, new in PAIRS:
            for stop in alone[old].stops:
                verdict = verdicts[old, new].of(history.name, stop.step)
                if verdict == "refused":
                    continue
                second = hand_over(stop, (old, new), alone[old], verdict)
                if (old, new) != (0, 1) or second.outcome.status in ("endless", "stuck", "lost"):
                    continue
                for later in second.stops:
                    entered_in = 1 if has_entered_step(stop, later) else 0
                    if verdicts[entered_in, 2].of(history.name, later.step) == "refused":
                        continue
                    self.counts["third releases"] += 1
                    stored = releases.stored_hashes(history, stop, later)
                    if stored.proves(releases.hashes(2, history, later), later.restarts):
                        hand_over(later, (0, 1, 2), second, "proven")

    def report(self, history, path, stop, outcome, allowed):
        if history.name in self.violations:
            return
        lines = [f"VIOLATION in {history.name}, releases {path}, edits {history.edits}",
                 f"the instance: {stop}", f"has:     {outcome}",
                 *(f"allowed: {each}" for each in allowed)]
        texts = [text_of(history.trees[release]).splitlines() for release in path]
        for old, new in zip(texts, texts[1:]):
            lines += difflib.unified_diff(old, new, n=200, lineterm="")
        self.violations[history.name] = "\n".join(lines)

    def proves_enough(self):
        counts = self.counts
        return (counts["proven steps"] > MIN_PROVEN_STEPS * counts["steps"]
                and counts["proven handovers across 3 releases"]
                > MIN_PROVEN_THIRD_RELEASES * counts["third releases"])


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("janusc")
    parser.add_argument("first_seed", type=int)
    parser.add_argument("count", type=int)
    parser.add_argument("--trust-unrefused", action="store_true",
                        help="treat a change that needs review as proven, and expect violations")
    options = parser.parse_args()
    test = Test(("proven", "review") if options.trust_unrefused else ("proven",))
    seeds = range(options.first_seed, options.first_seed + options.count)
    with tempfile.TemporaryDirectory() as work:
        for at in range(0, len(seeds), WORKFLOWS_PER_PROGRAM):
            histories = [History(seed) for seed in seeds[at:at + WORKFLOWS_PER_PROGRAM]]
            test.check_program(Releases(options.janusc, Path(work), histories), histories)
    for name, count in sorted(test.counts.items()):
        print(f"{count:8} {name}")
    print(f"{len(test.violations):8} workflows with violations")
    if options.trust_unrefused:
        return None if test.violations else "FAILED: the test cannot find a violation"
    if test.violations:
        print(*sorted(test.violations.values(), key=len)[:5], sep="\n\n")
        return "FAILED: " + " ".join(test.violations)
    return None if test.proves_enough() else "FAILED: too few changes are proven"


if __name__ == "__main__":
    sys.exit(main())
