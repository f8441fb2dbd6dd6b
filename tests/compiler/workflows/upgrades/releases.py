"""Three releases of many random workflows, and what janusc says about them."""

import json
import math
import re
import subprocess
import sys
from typing import NamedTuple

from edits import Editor
from interpreter import Instance
from resolver import resolve
from syntax import program

NO_HISTORY = "0"  # the `before` of an instance whose past is not a run of one version


class History:
    """The releases of one workflow."""

    def __init__(self, seed):
        editor = Editor(seed)
        self.random = editor.random
        self.trees, self.edits = [editor.workflow()], []
        for _ in range(2):
            tree, names = editor.release(self.trees[-1])
            self.trees.append(tree)
            self.edits.append(names)
        self.name = self.trees[0].name
        self.versions = [resolve(tree) for tree in self.trees]

    def new_instance(self, key, first_cancelled=math.inf):
        first, second = self.random.randrange(97), self.random.randrange(97)
        return Instance({"id": key, "job.a": first, "job.b": second}, first_cancelled)


class Hashes(NamedTuple):
    """The rules are those of stored_workflow.hpp."""

    whole: str
    before: str
    step: str
    after: tuple  # with the hashes of the blocks that the instance has registered

    def has_past_of(self, new, restarts):
        return NO_HISTORY not in (self.before, new.before) and (self.whole == new.whole or (
            self.before == new.before and (self.step == new.step or restarts)))

    def proves(self, new, restarts):
        return self.has_past_of(new, restarts) or self.whole == new.whole or (
            self.after == new.after and (self.step == new.step or not restarts))


class Verdicts:
    """The output of `schema diff --json`."""

    def __init__(self, lines):
        self.found = {}
        for difference in map(json.loads, lines):
            if difference["loses_data"]:
                self.found.setdefault(difference["place"].split(".")[1], []).append(difference)

    def of(self, workflow, step):
        verdicts = {each.get("verdict", "refused") for each in self.found.get(workflow, [])
                    if step in each.get("steps", [step])}
        return "refused" if "refused" in verdicts else "review" if verdicts else "proven"


class Releases:
    """Writes one program for each release, which contains all the workflows."""

    def __init__(self, janusc, folder, histories, ending=""):
        self.janusc, self.sources, self.workflows = janusc, [], []
        for release in range(3):
            source = folder / f"release{release}" / "flows.jan"
            source.parent.mkdir(exist_ok=True)
            source.write_text(program(each.trees[release] for each in histories) + ending)
            schemas = self.call("schema", "show", source)
            source.with_suffix(".json").write_text(schemas)
            self.sources.append(source)
            self.workflows.append({schema["name"].split(".")[1]: schema.get("workflow")
                                   for schema in json.loads(schemas)})

    def call(self, *words, codes=(0,)):
        done = subprocess.run([self.janusc, *words], capture_output=True, text=True, check=False)
        if done.returncode not in codes:
            problems = re.sub(r"(?m)^.*warning\[.*\n( .*\n)*", "", done.stderr)
            sys.exit(f"janusc {words[0]} has ended with {done.returncode}:\n{problems[-9000:]}")
        return done.stdout

    def diff(self, old, new, *options):
        schemas = [self.sources[release].with_suffix(".json") for release in (old, new)]
        output = self.call("schema", "diff", "--json", *options, *schemas, codes=(0, 1))
        return Verdicts(output.splitlines())

    def hashes(self, release, history, instance):
        """Returns what the instance would store if the release had run it from its start."""
        workflow, version = self.workflows[release][history.name], history.versions[release]
        step = next(each for each in workflow["steps"] if each["name"] == instance.step)
        before, after = step["hashes"]["before"], [step["hashes"]["after"]]
        for (_, value), block in zip(step["blocks"], version.scopes[instance.step].blocks,
                                     strict=True):
            is_registered = not instance.marks.isdisjoint(version.marks[block])
            after += [value] if is_registered else []
            before = before if is_registered == any(version.marks[block].values()) else NO_HISTORY
        return Hashes(workflow["hash"], before, step["hashes"]["step"], tuple(after))

    def stored_hashes(self, history, handed_over, later):
        """Returns the hashes of an instance that the second release has taken over and advanced."""
        old, new = (self.hashes(release, history, handed_over) for release in (0, 1))
        if not has_entered_step(handed_over, later):
            return old
        hashes = self.hashes(1, history, later)
        is_whole = old.has_past_of(new, handed_over.restarts)
        return hashes if is_whole else hashes._replace(before=NO_HISTORY)


def has_entered_step(handed_over, later):
    return later is not handed_over and (handed_over.restarts or later.visits > handed_over.visits)
