"""Types lines into a large project, one character at a time, and times a language server.

    measure.py JANUSC [--lines N] [--edits N] [--only janusc|gopls]

Nothing closes brackets or blocks for the typist, so most versions of the text are broken. A
keystroke lasts until the server publishes the diagnostics of that version. After each `.`, the
typist asks for completions.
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

    def cpu_milliseconds(self):
        """Returns the user and system time so far, which the kernel counts in steps of 10 ms."""
        fields = Path(f"/proc/{self.process.pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) * 1000 / os.sysconf("SC_CLK_TCK")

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


def timed(times, action, *arguments):
    begun = time.perf_counter()
    result = action(*arguments)
    times.append((time.perf_counter() - begun) * 1000)
    return result


class Typist:
    """Types snippets, and keeps their times."""

    def __init__(self, server, project):
        self.server, self.project, self.documents = server, project, {}
        self.random = random.Random(1)
        self.keystrokes, self.cpu_times, self.completions = [], [], []
        self.broken_versions = self.empty_completions = 0

    def open(self, path):
        if path not in self.documents:
            self.documents[path] = Document(self.server, path, self.project.language)
        return self.documents[path]

    def press(self, document, row, text):
        before = self.server.cpu_milliseconds()
        timed(self.keystrokes, document.append, row, text)
        self.cpu_times.append(self.server.cpu_milliseconds() - before)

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
            self.press(document, row - 1, new_line)
            for character in text:
                self.press(document, row, character)
                self.broken_versions += bool(document.errors)
                if character == ".":
                    self.empty_completions += not timed(self.completions, document.complete, row)
        assert not document.errors, (snippet, document.errors)


def summary(times):
    ordered = sorted(times)
    median, high = statistics.median(ordered), ordered[(len(ordered) * 99 - 1) // 100]
    return f"median {median:.1f} ms, 99th percentile {high:.1f} ms, longest {ordered[-1]:.0f} ms"


def measure(title, root, project, serve, edits):
    lines = sum(path.read_text().count("\n") for path in project.parts)
    print(f"{title}: {len(project.parts)} files, {lines} lines, load {os.getloadavg()[0]:.1f}")
    begun = time.perf_counter()
    typist = Typist(Server(serve, root), project)
    assert not typist.open(project.parts[-1]).errors
    print(f"  first diagnostics  {(time.perf_counter() - begun) * 1000:.0f} ms after the start")
    snippets = itertools.cycle(project.snippets)
    while len(typist.keystrokes) < edits:
        typist.type_snippet(next(snippets))
    print(f"  edit               {summary(typist.keystrokes)}")
    print(f"  CPU time of edit   {summary(typist.cpu_times)}")
    print(f"  completion         {summary(typist.completions)}")
    print(f"  peak memory        {typist.server.peak_megabytes():.0f} MB")
    print(f"  {typist.broken_versions} of {len(typist.keystrokes)} keystrokes left an error")
    print(f"  {typist.empty_completions} of {len(typist.completions)} completions were empty")
    typist.server.process.terminate()
    typist.server.process.wait()


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("janusc", type=lambda path: str(Path(path).resolve()))
    parser.add_argument("--lines", type=int, default=10_000)
    parser.add_argument("--edits", type=int, default=600)
    parser.add_argument("--only", choices=["janusc", "gopls"])
    given = parser.parse_args()
    files = given.lines // projects.LINES_PER_FILE
    with tempfile.TemporaryDirectory() as folder:
        work = Path(folder).resolve()
        if given.only != "gopls":
            root = work / "janus"
            project = projects.janus_project(root, files)
            measure("janusc", root, project, [given.janusc, "lsp"], given.edits)
        if given.only != "janusc" and shutil.which("gopls"):
            root = work / "go"
            os.environ.update(GOPLSCACHE=str(work / "gopls"), GOCACHE=str(work / "go-cache"))
            measure("gopls", root, projects.go_project(root, files), ["gopls"], given.edits)


main()
