"""Reads the stack of a thread as calls of Janus functions, with their names and variables. In an
editor, a frame filter shows these calls instead of the C++ frames."""

import re

import gdb
from gdb.FrameDecorator import FrameDecorator


def janus_read_pointer(address):
    pointer = gdb.lookup_type("void").pointer()
    return int(gdb.Value(address).cast(pointer.pointer()).dereference())


def janus_blocks(frame):
    """Returns the blocks around the frame's position, ending with that of its function."""
    try:
        blocks = [frame.block()]
    except RuntimeError:
        return []
    while blocks[-1].function is None and blocks[-1].superblock is not None:
        blocks.append(blocks[-1].superblock)
    return blocks


def janus_coroutine_address(frame, block):
    """Returns the address of the coroutine that runs in a frame, or None."""
    if janus_promise_symbol(block) is None:
        return None
    try:
        if any(symbol.name == "frame_ptr" for symbol in block):
            return int(frame.read_var("frame_ptr", block))
        return int(frame.read_var("__coro_frame", block).address)
    except (gdb.error, ValueError, TypeError):
        return None


class JanusCall:
    """A call of a Janus function. `identity` stays the same while it lasts, also if it waits and
    goes on in another thread. `frames` has its frames, innermost first. There are none if the call
    is suspended, and several inside a loop whose body the compiler has made a C++ lambda."""

    def __init__(self, function, identity, frames):
        self.function, self.identity, self.frames = function, identity, frames
        self.is_ending = False

    def line(self):
        # clang attributes the end of a coroutine to its first line.
        return max(self.function.lines) if self.is_ending else self.frames[0].find_sal().line

    def words(self):
        """Returns the words in the function's source. With clang, the first line of a closure may
        have no code, so the line before is included."""
        first, last = min(self.function.lines), max(self.function.lines)
        lines = janus_source_lines(self.function.path)[max(first - 2, 0) : last]
        # Members are left out, because a temporary may be named after one.
        return set(re.findall(r"\b(?<![^.]\.)\w+", "".join(lines)))

    def variables(self):
        """Returns the arguments and the local variables that are in scope, as two dictionaries. The
        state of an actor is the argument `self`. Temporaries are told from the user's variables by
        their names, which do not appear in the source."""
        arguments, variables, words = {}, {}, self.words()
        for frame in reversed(self.frames):
            is_loop_body = frame != self.frames[-1]
            for symbol, value in janus_frame_variables(frame, self.line()):
                if symbol.name == "this":
                    if not is_loop_body:
                        arguments.update(janus_receiver(value.dereference(), words))
                    continue
                name = janus_source_name(symbol.name, words)
                # g++ turns the parameters of a coroutine into variables without a line.
                is_argument = (symbol.is_argument or symbol.line == 0) and not is_loop_body
                if name and not (is_loop_body and symbol.line == 0):
                    (arguments if is_argument else variables)[name] = janus_referenced(value)
        return arguments, variables


def janus_frame_variables(frame, line):
    """Yields the symbols that are declared before `line` and their values, outermost first."""
    for block in reversed(janus_blocks(frame)):
        for symbol in sorted(block, key=lambda each: 0 if each.is_argument else each.line):
            if symbol.is_argument or (symbol.is_variable and symbol.line < line):
                try:
                    yield symbol, symbol.value(frame)
                except gdb.error:
                    continue


def janus_referenced(value):
    is_reference = value.type.code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF)
    return value.referenced_value() if is_reference else value


def janus_receiver(target, words):
    """Returns the variables that `*this` stands for. With clang, a closure holds its captures."""
    kind = target.type.strip_typedefs()
    if kind.name and not re.search(r"\$_\d+$|lambda", kind.name):
        return {"self": target}
    captures = {}
    for field in kind.fields():
        if field.name in ("this", "__this"):
            captures["self"] = target[field].dereference()
        elif janus_source_name(field.name or "", words):
            captures[janus_source_name(field.name, words)] = janus_referenced(target[field])
    return captures


def janus_source_name(name, words):
    """Undoes the suffixes `_` and `_2` of generated names. Returns None for a temporary."""
    return next((each for each in (name, re.sub(r"_\d*$", "", name)) if each in words), None)


def janus_calls(newest=None):
    """Returns the calls on the selected thread, innermost first, including those that wait."""
    calls, loop_bodies, is_ending, outermost = [], [], False, None
    frame = newest or gdb.newest_frame()
    while frame is not None:
        blocks = janus_blocks(frame)
        function = janus_function_of(blocks[-1], frame.find_sal().symtab) if blocks else None
        coroutine = janus_coroutine_address(frame, blocks[-1]) if blocks else None
        outermost = coroutine or outermost
        older = frame.older()
        if function is None or function.is_wrapper:
            is_ending = is_ending or "::final_suspend" in (frame.name() or "")
        elif function.is_closure and janus_runs_loop(older):
            loop_bodies.append(frame)
        else:
            identity = coroutine or (function.start, int((older or frame).read_register("sp")))
            calls.append(JanusCall(function, identity, loop_bodies + [frame]))
            calls[-1].is_ending, loop_bodies, is_ending = is_ending, [], False
        frame = older
    return calls + list(janus_waiting_callers(outermost))


def janus_runs_loop(frame):
    symtab = frame and frame.find_sal().symtab
    return bool(symtab) and symtab.filename.endswith("/run_strip.hpp")


def janus_waiting_callers(coroutine):
    """Follows TaskPromiseBase::caller. A coroutine begins with the pointers to the functions that
    resume and destroy it, and the promise comes next."""
    promise_offset = 2 * gdb.lookup_type("void").pointer().sizeof
    is_caller = False
    while coroutine:
        # A coroutine that has ended has no function that resumes it, but then it is on the stack.
        resume = janus_read_pointer(coroutine)
        block = janus_function_block(resume) if resume else None
        promise = block and janus_promise_symbol(block)
        if resume and not (promise and "TaskPromise" in str(promise.type.strip_typedefs())):
            return
        function = is_caller and janus_function_of(block, gdb.find_pc_line(resume).symtab)
        if function:
            yield JanusCall(function, coroutine, [])
        coroutine, is_caller = janus_read_pointer(coroutine + promise_offset), True


class JanusVariable(str):
    """A variable as frame decorators return it. It is its own symbol, because some versions of gdb
    expect a string there, and others an object with a `print_name`."""

    def __new__(cls, name, content):
        variable = super().__new__(cls, name)
        variable.print_name, variable.content = name, content
        return variable

    def symbol(self):
        return self

    def value(self):
        return self.content


class JanusFrame(FrameDecorator):
    def __init__(self, base, call):
        super().__init__(base)
        self.call = call

    def function(self):
        return self.call.function.name()

    def filename(self):
        return self.call.function.path

    def line(self):
        return self.call.line()

    def frame_args(self):
        return [JanusVariable(*each) for each in self.call.variables()[0].items()]

    def frame_locals(self):
        return [JanusVariable(*each) for each in self.call.variables()[1].items()]


def janus_is_users_cpp(frame):
    symtab = frame.find_sal().symtab
    hidden = r"\.jan(\.[ch]pp)?$|include/janus/|runtime-lib/.*src/|include/c\+\+/|libstdc\+\+"
    return symtab is not None and not re.search(hidden, symtab.fullname())


class JanusFrameFilter:
    """Shows the Janus calls, and the user's C++ functions that they call. A thread without a Janus
    call keeps all of its frames."""

    name, priority, enabled = "janus", 100, janus_serves_editor

    def filter(self, decorators):
        calls = [call for call in janus_calls() if call.frames]
        if not calls:
            yield from decorators
            return
        for decorator in decorators:
            frame = decorator.inferior_frame()
            if frame == calls[0].frames[0]:
                yield JanusFrame(decorator, calls.pop(0))
            elif janus_is_users_cpp(frame):
                yield decorator
            if not calls:
                return


gdb.frame_filters[JanusFrameFilter.name] = JanusFrameFilter()
