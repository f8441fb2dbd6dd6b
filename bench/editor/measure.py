"""Types lines into a large project, one character at a time, and times a language server.

    measure.py JANUSC [--edits N] [--only janusc|gopls]

Nothing closes brackets or blocks for the typist, so most versions of the text are broken. A
keystroke lasts until the server publishes the diagnostics of that version. After each `.`, the
typist asks for completions. N keystrokes go into bodies, and then a fiftieth as many into
declarations, which are reported separately because each of them may take a full check.
"""

import argparse
import itertools
import json
import os
import random
import shutil
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

import projects

EDITS_PER_FULL_CHECK = 500
EDITS_PER_DECLARATION_EDIT = 50


class Server:
    """A language server on standard input and output."""

    def __init__(self, command, root):
        self.process = subprocess.Popen(
            command, cwd=root, stdin=subprocess.PIPE, stdout=subprocess.PIPE
        )
        self.request_count = 0
        capabilities = {"textDocument": {"publishDiagnostics": {"versionSupport": True}}}
        self.request("initialize", {"rootUri": root.as_uri(), "capabilities": capabilities})
        self.notify("initialized", {})

    def send(self, **message):
        body = json.dumps({"jsonrpc": "2.0", **message}).encode()
        self.process.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self.process.stdin.flush()

    def notify(self, method, params):
        self.send(method=method, params=params)

    def wait_for(self, is_wanted):
        while True:
            lines = iter(lambda: self.process.stdout.readline().strip(), b"")
            headers = dict(line.split(b": ") for line in lines)
            message = json.loads(self.process.stdout.read(int(headers[b"Content-Length"])))
            if "method" in message and "id" in message:
                self.send(id=message["id"], result=None)
            elif is_wanted(message):
                return message

    def request(self, method, params):
        self.request_count += 1
        self.send(id=self.request_count, method=method, params=params)
        return self.wait_for(lambda message: message.get("id") == self.request_count).get("result")

    def peak_megabytes(self):
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        return int(status.split("VmHWM:")[1].split()[0]) / 1024


class Document:
    """An open file. All its characters are ASCII, so a column is the same in every encoding."""

    def __init__(self, server, path, language):
        self.server, self.uri, self.version = server, path.as_uri(), 1
        item = {"uri": self.uri, "languageId": language, "version": 1, "text": path.read_text()}
        self.lines = item["text"].split("\n")
        server.notify("textDocument/didOpen", {"textDocument": item})
        self.wait_for_diagnostics()

    def wait_for_diagnostics(self):
        def is_current(message):
            return (
                message.get("method") == "textDocument/publishDiagnostics"
                and message["params"]["uri"] == self.uri
                and message["params"].get("version") == self.version
            )

        found = self.server.wait_for(is_current)["params"]["diagnostics"]
        self.errors = [one["message"] for one in found if one.get("severity") == 1]

    def append(self, row, text):
        """Types at the end of a line, and waits for the diagnostics."""
        at = {"line": row, "character": len(self.lines[row])}
        self.lines[row : row + 1] = (self.lines[row] + text).split("\n")
        self.version += 1
        self.server.notify(
            "textDocument/didChange",
            {
                "textDocument": {"uri": self.uri, "version": self.version},
                "contentChanges": [{"range": {"start": at, "end": at}, "text": text}],
            },
        )
        self.wait_for_diagnostics()

    def complete(self, row):
        """Returns the completions at the end of a line."""
        at = {"line": row, "character": len(self.lines[row])}
        found = self.server.request(
            "textDocument/completion", {"textDocument": {"uri": self.uri}, "position": at}
        )
        return found["items"] if isinstance(found, dict) else found or []


def timed(times, action, *arguments, **options):
    begun = time.perf_counter()
    result = action(*arguments, **options)
    times.append((time.perf_counter() - begun) * 1000)
    return result


class Typist:
    """Types snippets, and keeps their times. `documents` has the open files by their paths."""

    def __init__(self, server, project, documents):
        self.server, self.project, self.documents = server, project, documents
        self.random = random.Random(1)
        self.keystrokes, self.completions = [], []
        self.broken_versions = self.empty_completions = 0

    def open(self, path):
        if path not in self.documents:
            self.documents[path] = Document(self.server, path, self.project.language)
        return self.documents[path]

    def type_snippet(self, snippet):
        part = self.random.choice(self.project.parts)
        document = self.open(self.project.base if snippet.is_in_base else part)
        row = self.random.choice(
            [n for n, line in enumerate(document.lines) if line.strip().startswith(snippet.anchor)]
        )
        margin = " " * document.lines[row].index(snippet.anchor)
        number = str(len(self.keystrokes))
        for row, line in enumerate(snippet.lines, row):
            text = line.strip().replace("#", number)
            new_line = "\n" + margin + " " * line.index(text[0])
            timed(self.keystrokes, document.append, row - 1, new_line)
            for character in text:
                timed(self.keystrokes, document.append, row, character)
                self.broken_versions += bool(document.errors)
                if character == ".":
                    self.empty_completions += not timed(self.completions, document.complete, row)
        assert not document.errors, (snippet, document.errors)


def summary(times):
    ordered = sorted(times)
    median, high = statistics.median(ordered), ordered[(len(ordered) * 99 - 1) // 100]
    return f"median {median:.1f} ms, 99th percentile {high:.1f} ms, longest {ordered[-1]:.0f} ms"


def measure(title, root, project, serve, check, edits):
    lines = sum(path.read_text().count("\n") for path in project.parts)
    print(f"{title}: {len(project.parts)} files, {lines} lines, load {os.getloadavg()[0]:.1f}")
    first, full = [], []
    begun = time.perf_counter()
    typist = Typist(Server(serve, root), project, {})
    assert not typist.open(project.parts[-1]).errors
    first.append((time.perf_counter() - begun) * 1000)
    # The full checks are spread over the run, so that they see the same machine as the keystrokes.
    snippets = itertools.cycle(project.body_snippets)
    while len(typist.keystrokes) < edits:
        if len(full) * EDITS_PER_FULL_CHECK <= len(typist.keystrokes):
            timed(full, subprocess.run, check, cwd=root, check=True, stdout=subprocess.DEVNULL)
        typist.type_snippet(next(snippets))
    declarer = Typist(typist.server, project, typist.documents)
    while len(declarer.keystrokes) * EDITS_PER_DECLARATION_EDIT < edits:
        for snippet in project.declaration_snippets:
            declarer.type_snippet(snippet)
    print(f"  first diagnostics  {first[0]:.0f} ms after the start")
    print(f"  full check         median {statistics.median(full):.0f} ms, best {min(full):.0f} ms")
    print(f"  in a body          {summary(typist.keystrokes)}")
    print(f"  in a declaration   {summary(declarer.keystrokes)}")
    print(f"  completion         {summary(typist.completions)}")
    print(f"  peak memory        {typist.server.peak_megabytes():.0f} MB")
    for place, times in ("bodies", typist.keystrokes), ("declarations", declarer.keystrokes):
        share = sum(one <= statistics.median(full) / 10 for one in times) / len(times)
        print(f"  within a tenth of a full check: {share:.2%} of {len(times)} edits in {place}")
    print(f"  {typist.broken_versions} keystrokes in bodies left an error")
    print(f"  {typist.empty_completions} of {len(typist.completions)} completions were empty")
    typist.server.process.terminate()
    typist.server.process.wait()


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("janusc", type=lambda path: str(Path(path).resolve()))
    parser.add_argument("--edits", type=int, default=10_000)
    parser.add_argument("--only", choices=["janusc", "gopls"])
    given = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        work = Path(folder).resolve()
        if given.only != "gopls":
            root = work / "janus"
            serve, check = [given.janusc, "lsp"], [given.janusc, "check", "main.jan"]
            measure("janusc", root, projects.janus_project(root), serve, check, given.edits)
        if given.only != "janusc" and shutil.which("gopls"):
            root = work / "go"
            os.environ.update(GOPLSCACHE=str(work / "gopls"), GOCACHE=str(work / "go-cache"))
            # Each full check gets an empty cache, because it would otherwise check nothing.
            check = ["sh", "-c", f"GOPLSCACHE=$(mktemp -d -p {work}) gopls check p*/*.go"]
            measure("gopls", root, projects.go_project(root), ["gopls"], check, given.edits)


main()
