"""Finds the files that a release did not have, in the repository of the current folder."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

# -l0 lifts the limit on the number of files among which git looks for renames.
LIST_RENAMES = ["--find-renames", "-l0", "--diff-filter=R", "--name-status", "-z"]


def git(*arguments, **options):
    """Returns the fields of git's output, which NUL characters separate."""
    output = subprocess.check_output(["git", *arguments], text=True, **options)
    return [field for field in output.split("\0") if field]


def has_history(release):
    command = ["git", "merge-base", "--is-ancestor", release, "HEAD"]
    return Path(".git").exists() and subprocess.run(command).returncode == 0


def list_files(*options):
    names = git("ls-files", "-z", "--exclude-standard", *options)
    return {name for name in names if os.path.isfile(name) and not os.path.islink(name)}


def unstaged_renames(untracked):
    """Announces the untracked files in a copy of the index, because git compares no others."""
    with tempfile.TemporaryDirectory() as scratch:
        index = shutil.copy2(git("rev-parse", "--git-path", "index")[0].strip(), scratch)
        environment = {**os.environ, "GIT_INDEX_FILE": index}
        if untracked:
            git("--literal-pathspecs", "add", "--intent-to-add", "--", *untracked, env=environment)
        return git("diff", *LIST_RENAMES, env=environment)


def new_files(release):
    """Follows renames one commit at a time, so that later edits cannot make a moved file new."""
    old = set(git("ls-tree", "-r", "-z", "--name-only", release))
    untracked = list_files("--others")
    fields = git("log", "--reverse", "--topo-order", "--format=", *LIST_RENAMES, f"{release}..HEAD")
    fields += git("diff", "--cached", *LIST_RENAMES) + unstaged_renames(untracked)
    for source, target in zip(fields[1::3], fields[2::3]):
        if source in old:
            old.remove(source)
            old.add(target)
    return sorted((list_files("--cached") | untracked) - old)
