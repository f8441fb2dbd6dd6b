"""The script of `janusc dap`. It runs inside gdb, between an editor and gdb's own debug adapter,
and passes most messages of the Debug Adapter Protocol on unchanged. It builds the program, and
translates breakpoints, expressions and steps with the help of the other scripts of this folder,
which gdb loads from the program. It uses only the protocol and gdb's documented Python API, because
the inside of gdb's adapter changes with every release.

One thread reads the editor's requests, and another reads gdb's responses and events. Only gdb's
main thread may call the gdb module, so both use `in_gdb` for that."""

import concurrent.futures
import json
import operator
import os
import re
import subprocess
import threading

import gdb

# The frames of callers that wait are unknown to gdb, so their ids must differ from gdb's.
FIRST_WAITING_FRAME_ID = 1 << 30

# The lines of output that the editor does not get. The first are gdb's own messages. The last is
# the runtime's warning about a long turn, which every stop in the debugger would cause.
UNWANTED_OUTPUT = re.compile(
    r"Breakpoint \d+ at 0x|\[Switching to [Tt]hread |\[Thread debugging|Using host libthread_db"
    r"|stuck: .* ms (on worker \d+|in a loop)[^;]*$"
)


class Refusal(Exception):
    """A request that cannot be served. The message is shown to the user."""


class Connection:
    """Reads and writes messages on two file descriptors. Any thread may write."""

    def __init__(self, reading, writing):
        for descriptor in reading, writing:
            os.set_inheritable(descriptor, False)
        self.input, self.output = open(reading, "rb", buffering=0), open(writing, "wb")
        self.lock = threading.RLock()

    def messages(self):
        length = 0
        while line := self.input.readline():
            if line.lower().startswith(b"content-length:"):
                length = int(line.split(b":")[1])
            elif not line.strip():
                body = b""
                while len(body) < length and (part := self.input.read(length - len(body))):
                    body += part
                yield json.loads(body)

    def write(self, message):
        body = json.dumps(message).encode()
        with self.lock:
            self.output.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
            self.output.flush()


def in_gdb(action):
    """Runs `action` on gdb's main thread, and returns its result or raises its exception."""
    result = concurrent.futures.Future()

    def run():
        try:
            result.set_result(action())
        except Exception as error:
            result.set_exception(error)

    gdb.post_event(run)
    return result.result()


def quoted(text):
    """Quotes text as a string of C, which is also how gdb's commands accept a file name."""
    return '"' + re.sub(r'["\\]', r"\\\g<0>", text).replace("\n", " ") + '"'


def project_folder(folder):
    """Returns the nearest folder from `folder` upwards that has a janus.toml, or None."""
    while not os.path.isfile(os.path.join(folder, "janus.toml")):
        if folder == os.path.dirname(folder):
            return None
        folder = os.path.dirname(folder)
    return folder


def file_matches(path, pattern):
    with open(path, errors="replace") as file:
        return re.search(pattern, file.read(), re.MULTILINE) is not None


class Launch:
    """The program of a `launch` request. docs/guides/editors.md lists the arguments."""

    def __init__(self, program=None, cwd=None, args=(), env=None, test=None, moduleRoot=None, **_):
        named = [program] if isinstance(program, str) else program or []
        self.files = [os.path.abspath(os.path.join(cwd or "", file)) for file in named if file]
        for file in self.files:
            if not os.path.isfile(file):
                raise Refusal(f"There is no file '{file}'. Name a .jan file as the program.")
        folder = os.path.dirname(self.files[0]) if self.files else os.getcwd()
        self.folder = os.path.abspath(cwd or project_folder(folder) or folder)
        self.command = "run" if test in (None, False) else "test"
        self.build_options = ["--module-root", moduleRoot] if moduleRoot else []
        self.arguments = (["--filter", test] if isinstance(test, str) else []) + list(args)
        self.environment = {**os.environ, **(env or {})}
        # As with `janusc run` and `janusc test`, grains are in memory unless a store is named.
        self.environment.setdefault("JANUS_DEFAULT_STORE", "memory")

    def is_module_of_project(self):
        """Returns whether the user means the whole project by naming one of its modules."""
        project = os.path.join(self.folder, "janus.toml")
        return (
            self.command == "run"
            and len(self.files) == 1
            and os.path.isfile(project)
            and file_matches(project, r"^\s*\[project\]")
            and not file_matches(self.files[0], r"\b(func|fn)\s+main\s*\(")
        )

    def build(self, janusc, show):
        """Returns the path of the executable, and passes the compiler's messages to `show`."""
        if self.files and not self.files[0].endswith(".jan"):
            return self.files[0]
        files = [] if self.is_module_of_project() else self.files
        show("Building the program for debugging.\n")
        built = subprocess.run(
            [janusc, self.command, "--gdb", "--no-run", *self.build_options, *files],
            cwd=self.folder,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
        )
        show(built.stderr)
        if built.returncode != 0:
            errors = [line for line in built.stderr.splitlines() if "error" in line]
            raise Refusal("The program cannot be built. " + "".join(errors[:1]))
        return built.stdout.strip()


def load_program(executable):
    gdb.execute(f"add-auto-load-safe-path {executable}")
    gdb.execute(f"file {quoted(executable)}", to_string=True)
    if "JanusStep" not in globals():
        raise Refusal(f"'{executable}' is not a Janus program, or it has been stripped.")


class SourceBreakpoint:
    """Decides whether a breakpoint in a Janus file stops. The constructor raises gdb.GdbError if
    the breakpoint could never work. All methods run on gdb's main thread."""

    def __init__(self, path, wanted, show):
        self.path, self.show, self.wanted, self.hits = path, show, wanted, 0
        self.line = janus_line_with_code(path, wanted["line"])
        if self.line is None:
            raise gdb.GdbError("The program has no code for this line.")
        self.condition, self.message = wanted.get("condition"), wanted.get("logMessage")
        if self.condition:
            janus_parse(self.condition)
        hits = wanted.get("hitCondition") or ">= 1"
        count = re.fullmatch(r"\s*(==|>=|>|%|)\s*([1-9]\d*)\s*", hits)
        if count is None:
            raise gdb.GdbError("A hit count must look like 3, >= 3, > 3 or % 3.")
        comparisons = {">=": operator.ge, ">": operator.gt, "%": lambda hit, n: hit % n == 0}
        self.compare, self.count = comparisons.get(count[1], operator.eq), int(count[2])

    def stops(self):
        frame, starts = gdb.newest_frame(), janus_line_starts(self.path, self.line)
        if frame.pc() not in starts or janus_is_resumed_again(frame):
            return False
        try:
            if self.condition and not janus_plain(janus_evaluate(self.condition)):
                return False
        except gdb.GdbError as error:
            self.show(f"The condition of the breakpoint in line {self.line} has failed. {error}\n")
            return True
        self.hits += 1
        if not self.compare(self.hits, self.count):
            return False
        if self.message:
            self.show(re.sub(r"\{(.*?)\}", self.interpolate, self.message) + "\n")
        return not self.message

    @staticmethod
    def interpolate(hole):
        try:
            return janus_display(janus_evaluate(hole[1]))
        except gdb.GdbError as error:
            return f"<{error}>"


class BreakpointTable(gdb.Function):
    """The condition of the breakpoints that an editor has set in Janus files."""

    def __init__(self):
        super().__init__("_janus_stops")
        self.points = []  # A breakpoint is known by its index, so none is ever removed.
        self.current = {}  # the indexes of the breakpoints that are set, by path

    def invoke(self, index):
        return self.points[int(index)].stops()

    def replace(self, path, wanted_points, show):
        """Returns a breakpoint for gdb or an error message for each one that the editor wants. An
        editor sends all breakpoints of a file again, so unchanged ones keep their hit counts."""
        previous, self.current[path], results = self.current.get(path, []), [], []
        for wanted in wanted_points:
            index = next((at for at in previous if self.points[at].wanted == wanted), None)
            try:
                if index is None:
                    self.points.append(SourceBreakpoint(path, wanted, show))
                    index = len(self.points) - 1
            except gdb.GdbError as error:
                results.append(str(error))
                continue
            self.current[path].append(index)
            condition = f"$_janus_stops({index})"
            results.append({"line": self.points[index].line, "condition": condition})
        return results


class Adapter:
    """A method `on_NAME` handles the editor's request NAME. Other requests go straight to gdb."""

    def __init__(self, editor, debugger, janusc):
        self.editor, self.debugger, self.janusc = editor, debugger, janusc
        self.sent = 0  # the number of messages that the editor has been sent
        self.continuations = {}  # what to do with gdb's response, by the number of the request
        self.breakpoints, self.breakpoint_ids = BreakpointTable(), set()
        self.is_helix = self.has_stopped = False
        self.launch = self.step = self.panics = self.panic_text = None

    def send(self, message):
        with self.editor.lock:
            self.sent += 1
            self.editor.write({**message, "seq": self.sent})

    def show(self, text):
        if text:
            body = {"category": "console", "output": text}
            self.send({"type": "event", "event": "output", "body": body})

    def respond(self, request, **fields):
        response = {"type": "response", "request_seq": request["seq"], "success": True}
        self.send({**response, "command": request["command"], **fields})

    def forward(self, request, edit=None, **changes):
        """Sends a request to gdb. `edit` may change the body of a successful response."""

        def finish(response):
            if edit and response["success"]:
                edit(response.setdefault("body", {}))
            self.send({**response, "command": request["command"]})

        self.ask({**request, **changes}, finish)

    def ask(self, request, continuation):
        self.continuations[request["seq"]] = continuation
        self.debugger.write(request)

    def serve_editor(self):
        try:
            for request in self.editor.messages():
                if request.get("type") == "request":
                    self.handle({**request, "arguments": request.get("arguments") or {}})
        finally:
            gdb.post_event(lambda: gdb.execute("quit"))
            self.debugger.output.close()

    def handle(self, request):
        try:
            getattr(self, "on_" + request["command"], self.forward)(request)
        except Exception as error:
            details = {"id": 1, "format": str(error), "showUser": True}
            self.respond(request, success=False, message=str(error), body={"error": details})

    def serve_debugger(self):
        for message in self.debugger.messages():
            if message["type"] == "response":
                self.continuations.pop(message["request_seq"], self.send)(message)
            elif self.edit_event(message.get("event"), message.get("body", {})):
                self.send(message)

    def edit_event(self, name, body):
        """Returns whether the editor should get the event."""
        if name == "stopped":
            self.panic_text = self.panics and self.panics.text
            hits = sorted(self.breakpoint_ids.intersection(body.pop("hitBreakpointIds", [])))
            if self.panic_text is not None:
                self.panics.text = None
                body.update(reason="exception", description="Panic", text=self.panic_text)
            elif self.step and self.step.has_arrived:
                body["reason"] = "step"
            elif hits:
                body["hitBreakpointIds"] = hits
            self.step = None
            # Helix 25.07 goes to the line of a stop only if it is not the first stop of the
            # session, and only if no thread has been announced.
            if self.is_helix and not self.has_stopped:
                self.send({"type": "event", "event": name, "body": body})
            self.has_stopped = True
        if name == "thread":
            return not self.is_helix
        if name == "output":
            return not UNWANTED_OUTPUT.match(body["output"])
        if name == "breakpoint":
            # These events would reveal the breakpoints of steps, and move those in Janus files.
            source = body["breakpoint"].get("source", {}).get("path", "")
            return body["breakpoint"].get("id") in self.breakpoint_ids and source[-4:] != ".jan"
        # The editor sets breakpoints after `initialized`, so that event waits for the program.
        return name != "initialized"

    def on_initialize(self, request):
        def edit(capabilities):
            panics = {"filter": "panic", "label": "Panics", "default": True}
            capabilities["exceptionBreakpointFilters"] = [panics]
            capabilities["supportsExceptionInfoRequest"] = True
            capabilities["supportsExceptionFilterOptions"] = False

        self.is_helix = request["arguments"].get("clientID") == "hx"
        # gdb would show the C++ types of variables.
        arguments = {**request["arguments"], "supportsVariableType": False}
        self.forward(request, edit, arguments=arguments)

    def on_launch(self, request):
        launch = Launch(**request["arguments"])
        executable = launch.build(self.janusc, self.show)
        in_gdb(lambda: load_program(executable))
        self.stop_at_panics(True)
        arguments = {"cwd": launch.folder, "args": launch.arguments, "env": launch.environment}
        if gdb.VERSION.startswith("14."):
            # This version starts only a program that the request names, and does not quote it.
            arguments["program"] = quoted(executable)
        self.launch = {**request, "arguments": arguments}
        self.send({"type": "event", "event": "initialized"})

    def on_attach(self, request):
        raise Refusal("`janusc dap` only launches programs. Attach with gdb in a terminal.")

    def on_configurationDone(self, request):
        # Some versions of gdb start the program at `launch`, which must therefore come this late.
        if self.launch:
            self.forward(self.launch)
        self.launch = None
        self.forward(request)

    def on_setBreakpoints(self, request):
        source, wanted = request["arguments"]["source"], request["arguments"].get("breakpoints")
        results = None

        def edit(body):
            self.breakpoint_ids.update(each.get("id") for each in body["breakpoints"])
            made = iter(body["breakpoints"])
            if results is not None:
                body["breakpoints"] = [
                    {"verified": False, "message": each, "line": asked["line"]}
                    if isinstance(each, str)
                    else {**next(made), "line": each["line"], "source": source}
                    for each, asked in zip(results, wanted or [])
                ]

        if not source.get("path", "").endswith(".jan"):
            return self.forward(request, edit)
        path = os.path.realpath(source["path"])
        results = in_gdb(lambda: self.breakpoints.replace(path, wanted or [], self.show))
        points = [each for each in results if not isinstance(each, str)]
        self.forward(request, edit, arguments={"source": {"path": path}, "breakpoints": points})

    def stop_at_panics(self, enabled):
        def change():
            self.panics = self.panics or janus_quietly(JanusPanicPoint)
            self.panics.enabled = enabled

        in_gdb(change)

    def on_setExceptionBreakpoints(self, request):
        self.stop_at_panics("panic" in request["arguments"].get("filters", []))
        self.respond(request)

    def on_exceptionInfo(self, request):
        body = {"exceptionId": "panic", "description": self.panic_text, "breakMode": "always"}
        self.respond(request, body=body)

    def calls_of(self, request):
        """Selects the thread of a request and returns its Janus calls, on gdb's main thread."""
        for thread in gdb.selected_inferior().threads():
            if thread.global_num == request["arguments"].get("threadId") and thread.is_stopped():
                thread.switch()
                return janus_calls()
        return []

    def start_step(self, request, kind):
        def prepare():
            if not self.calls_of(request) or janus_is_users_cpp(gdb.newest_frame()):
                return None
            return JanusStep(kind)

        by_instruction = request["arguments"].get("granularity") == "instruction"
        self.step = None if by_instruction else in_gdb(prepare)
        if self.step is None:
            return self.forward(request)
        thread = {"threadId": request["arguments"]["threadId"]}
        self.forward(request, dict.clear, command="continue", arguments=thread)

    def on_next(self, request):
        self.start_step(request, "next")

    def on_stepIn(self, request):
        self.start_step(request, "step")

    def on_stepOut(self, request):
        self.start_step(request, "finish")

    def on_stackTrace(self, request):
        arguments = request["arguments"]
        waiting = in_gdb(
            lambda: [call.function.name() for call in self.calls_of(request) if not call.frames]
        )
        first = arguments.get("startFrame") or 0
        last = first + arguments["levels"] if arguments.get("levels") else None

        def edit(body):
            frames = body["stackFrames"]
            for number, name in enumerate(waiting, FIRST_WAITING_FRAME_ID):
                label = {"name": f"{name} (waiting)", "presentationHint": "label"}
                frames.append({"id": number, "line": 0, "column": 0, **label})
            body.update(stackFrames=frames[first:last], totalFrames=len(frames))

        self.forward(request, edit, arguments={"threadId": arguments["threadId"]})

    def on_scopes(self, request):
        def edit(body):
            body["scopes"] = [
                each for each in body["scopes"] if each["name"] not in ("Registers", "Globals")
            ]

        if request["arguments"]["frameId"] >= FIRST_WAITING_FRAME_ID:
            return self.respond(request, body={"scopes": []})
        self.forward(request, edit)

    def on_evaluate(self, request):
        """The console takes a Janus expression, or else one of gdb's commands."""
        arguments = request["arguments"]
        expression = f"$janus({quoted(arguments['expression'])})"

        def on_value(value):
            def on_command(output):
                is_unknown = not output["success"] and "command" in output.get("message", "")
                self.send(value if is_unknown else output)

            if value["success"] or arguments.get("context") != "repl":
                return self.send(value)
            self.ask(request, on_command)

        watch = {**arguments, "expression": expression, "context": "watch"}
        self.ask({**request, "arguments": watch}, on_value)


def start_adapter():
    descriptors = [int(word) for word in os.environ.pop("JANUS_ADAPTER_STREAMS").split()]
    editor, debugger = Connection(*descriptors[:2]), Connection(*descriptors[2:])
    adapter = Adapter(editor, debugger, os.environ.pop("JANUS_ADAPTER_JANUSC"))
    for setting in (
        "confirm off",
        "breakpoint pending on",
        "debuginfod enabled off",
        "print thread-events off",
        "print inferior-events off",
        "suppress-cli-notifications on",
    ):
        try:
            gdb.execute("set " + setting)
        except gdb.error:
            continue  # This gdb was built without the feature.
    for serve in adapter.serve_editor, adapter.serve_debugger:
        gdb.Thread(target=serve, daemon=True).start()


start_adapter()
