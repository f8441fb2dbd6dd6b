"""Takes the files of earlier releases from the history of the repository."""

import shutil
from pathlib import Path

from nodes import ROOT
from processes import Skip, attempt, run

FORMAT_7 = "e7b0712d"  # a development version that has users
RELEASE_0_2 = "fae95092a"
COMMITS = [FORMAT_7, RELEASE_0_2]  # the oldest is first


def export(commit, *paths, folder=None):
    """Writes the paths of a commit, or all its files, into a folder, and returns that folder."""
    if not shutil.which("git") or attempt("git", "-C", ROOT, "cat-file", "-e", commit).returncode:
        raise Skip(f"the history of the repository lacks {commit}")
    folder = Path(folder or commit).absolute()
    folder.mkdir(parents=True, exist_ok=True)
    archive = Path("export.tar").absolute()
    run("git", "-C", ROOT, "archive", "--output", archive, commit, *paths)
    run("tar", "-xf", archive, "-C", folder)
    return folder
