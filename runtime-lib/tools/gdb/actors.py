"""Implements `info actors`, which lists the actors in a process or a core file. It finds them
through janus::detail::shown_runtimes (message/observation/debugger.cpp). This file is appended to
printers.py to form one script."""

import re

import gdb

# The low bits of Cell::inbox.
JANUS_RECEIVING, JANUS_WAITING, JANUS_TAGS = 1, 2, 15
JANUS_MAX_MESSAGES = 1000  # the maximum number of messages to inspect in one mailbox

# Describes what an actor waits for, keyed by the class of its waiter's `ready` function.
JANUS_WAITS = {
    "Asking": "a reply",
    "Sleeping": "the end of a sleep",
    "ReceiveFor": "a message, for a time",
    "OneOperation": "a channel",
    "Selecting": "a channel of its select",
    "Joining": "a task",
    "Closing": "its tasks",
    "BlockingWait": "a blocking call, such as a file's",
    "SupervisorCommand": "a supervisor",
    "Loading": "its stored state",
    "Saving": "the store",
    "Idling": "cluster.idle()",
    "Sending": "capacity in a mailbox",
    "Yielding": "its next turn",
    "FairTurn": "its next turn",
}


def janus_type(name):
    return gdb.lookup_type("janus::detail::" + name)


def janus_vector(vector):
    start, end = vector["_M_impl"]["_M_start"], vector["_M_impl"]["_M_finish"]
    return [(start + at).dereference() for at in range(int(end - start))]


def janus_symbol(pointer):
    """Returns a name such as `janus::Asking<long>::poll_reply`, or "" if symbols were stripped."""
    found = re.search("<(.*)>", pointer.format_string(raw=True, symbols=True), re.DOTALL)
    return found[1] if found else ""


def janus_split(arguments):
    """Splits a list of template arguments such as `a::B, janus::List<c, d>`."""
    parts, depth = [""], 0
    for sign in arguments:
        depth += {"<": 1, ">": -1}.get(sign, 0)
        if sign == "," and depth == 0:
            parts.append("")
        else:
            parts[-1] += sign
    return [part.strip() for part in parts]


def janus_case_names(protocol):
    """Returns a pointer to the case names of a message type, and their count or None."""
    name = f"janus::type_info<{protocol}>::cases"
    text = gdb.lookup_type("janus::detail::ActorKind")["name"].type
    first = gdb.parse_and_eval(f"(char const*)&'{name}'").cast(text.pointer())
    try:
        count = int(gdb.parse_and_eval(f"sizeof('{name}')")) // text.sizeof
    except gdb.error:
        count = None  # the program has no debug information
    return first, count


def janus_message(kind, number):
    """Returns the name of the message with this number, such as `ChatMsg.Send`."""
    asked = re.search(r"name_of_number<(.*)>\(", janus_symbol(kind["message_name"]), re.DOTALL)
    if number in (0, 127) or asked is None:
        return ""
    several = re.fullmatch("janus::OneOf<(.*)>", asked[1].strip(), re.DOTALL)
    for protocol in janus_split(several[1]) if several else [asked[1].strip()]:
        shown = protocol.split("<")[0].split("::")[-1]
        try:
            first, count = janus_case_names(protocol)
        except gdb.error:
            return shown  # it has no cases
        if count is None and several:
            return f"message {number}"
        if count is None or number <= count:
            return f"{shown}.{janus_text((first + (number - 1)).dereference())}"
        number -= int(count)
    return ""


class JanusActors:
    """The actors of all runtimes in the process."""

    def __init__(self):
        self.cells, self.running, self.asked, self.depth = [], set(), {}, {}
        shown = gdb.parse_and_eval("'janus::detail::shown_runtimes'")
        for runtime in janus_vector(shown.dereference()) if shown else []:
            self.cells += janus_vector(runtime["cells_"])
            self.add_running(runtime["workers_"])
        self.cells = [cell for cell in self.cells if janus_phase(cell) != "dead"]
        self.cells.sort(key=lambda cell: int(janus_held(cell["number"])))
        for cell in self.cells:
            try:
                self.look_into_mailbox(cell)
            except gdb.MemoryError:
                self.depth[int(cell)] = "?"

    def look_into_mailbox(self, cell):
        """Counts the cell's messages, and records which cells wait for its replies."""
        self.add_request(cell["request"], cell)
        newest = gdb.Value(int(janus_held(cell["inbox"])) & ~JANUS_TAGS)
        newest = newest.cast(janus_type("Envelope").pointer())
        depth = 0
        for envelope in newest, cell["queue"]:
            # Skip the in-place message, which is already being handled.
            in_place = int(cell["in_place"])
            while envelope and int(envelope) != in_place and depth < JANUS_MAX_MESSAGES:
                self.add_request(envelope["slot"], cell)
                envelope = envelope["next"]
                depth += 1
        if depth == JANUS_MAX_MESSAGES:
            level = int(janus_held(cell["backlog"])) + (int(newest["level"]) if newest else 0)
            depth = max(depth, level >> 32)
        self.depth[int(cell)] = depth

    def add_request(self, slot, cell):
        slot = gdb.Value(int(slot) & ~15).cast(janus_type("ReplySlot").pointer())
        if slot and janus_held(slot["state"]) != 3 and not janus_held(slot["abandoned"]):
            self.asked[int(slot["waiter"])] = cell

    def add_running(self, workers):
        worker = janus_type("Worker")
        # Read only this field, because a whole Worker exceeds gdb's max-value-size.
        offset = next(field.bitpos // 8 for field in worker.fields() if field.name == "running")
        runnable = janus_type("Runnable")
        # Names are compared, because in some sessions gdb 18 finds these two types unequal.
        inside = next(field.bitpos // 8 for field in janus_type("Cell").fields()
                      if field.is_base_class and field.type.name == runnable.name)
        place = workers["places_"].address.cast(worker.pointer().pointer().pointer()).dereference()
        for at in range(int(janus_held(workers["count_"]))):
            running = gdb.Value(int((place + at).dereference()) + offset)
            running = running.cast(runnable.pointer().pointer()).dereference()
            self.running.add(int(running) - inside)

    def row(self, cell):
        """Returns the Pid, name, state, mailbox length, current message and awaited event."""
        kind = janus_held(cell["kind"])
        inbox = int(janus_held(cell["inbox"]))
        phase = janus_phase(cell)
        waits, state = "", phase
        if int(cell) in self.running:
            state = "running"
        elif inbox & (JANUS_RECEIVING | JANUS_WAITING):
            waits = self.wait(cell)
            state = "waiting" if phase == "running" else phase
        elif phase == "running":
            state = "ready"
        message = ""
        if kind and phase != "inactive" and waits != "a message":
            message = janus_message(kind, int(janus_held(cell["handled"])) & 127)
        name, number = janus_actor(cell)
        return number, name, state, str(self.depth[int(cell)]), message, waits

    def wait(self, cell):
        waiter = cell["waiter"]
        if not waiter or not waiter["ready"]:
            return "a message"
        symbol = janus_symbol(waiter["ready"])
        ready = re.search(r"(\w+)(<.*>)?::(is_ready|poll_\w+)", symbol, re.DOTALL)
        what = JANUS_WAITS.get(ready[1] if ready else "", "something else")
        asked = self.asked.get(int(cell))
        if what == "a reply" and asked is not None:
            what += " from " + " ".join(janus_actor(asked))
        return what


def janus_phase(cell):
    return janus_held(cell["phase"]).format_string(raw=True).split("::")[-1]


class JanusInfoActors(gdb.Command):
    """List all actors with their state, mailbox length, current message and awaited event.
    With an argument, list only the actors whose name contains it."""

    def __init__(self):
        super().__init__("info actors", gdb.COMMAND_STATUS)

    def invoke(self, argument, from_tty):
        try:
            actors = JanusActors()
        except gdb.MemoryError as error:
            raise gdb.GdbError(f"The actors cannot be read: {error}")
        except gdb.error as error:
            raise gdb.GdbError(
                "No actors are known: this program has no Janus runtime, or its symbols and debug "
                f"information were stripped ({error})"
            )
        if not actors.cells:
            print("No actors: the program has not started any, or has ended.")
            return
        rows = [("Pid", "Actor", "State", "Mailbox", "Message", "Waits for")]
        for cell in actors.cells:
            try:
                if argument in janus_actor(cell)[0]:
                    rows.append(actors.row(cell))
            except (gdb.error, RuntimeError) as error:
                rows.append(("?", f"cannot be read: {error}", "", "", "", ""))
        widths = [max(map(len, column)) for column in zip(*rows)]
        for row in rows:
            print("  ".join(word.ljust(width) for word, width in zip(row, widths)).rstrip())


JanusInfoActors()
