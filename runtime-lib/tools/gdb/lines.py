"""Maps the lines of Janus files to code. gdb's own mapping does not suit coroutines: a compiler
splits one into several functions, and attributes the code that suspends and resumes it to its first
line, its last line and the lines that wait. A breakpoint there would be hit at every resumption."""

import functools
import re

import gdb


def janus_is_source(symtab):
    return symtab is not None and symtab.filename.endswith(".jan")


def janus_function_block(pc):
    block = gdb.block_for_pc(pc)
    while block is not None and block.function is None:
        block = block.superblock
    return block


def janus_promise_symbol(block):
    """Returns the promise among the variables of a function, or None if it is not a coroutine."""
    # g++ 16 also shows the promise in the function that only creates the coroutine.
    if any(each.name == "_Coro_frameptr" for each in block):
        return None
    return next((each for each in block if each.name in ("_Coro_promise", "__promise")), None)


class JanusFunction:
    """A C++ function with Janus lines. A coroutine consists of several such functions."""

    def __init__(self, block, path):
        self.path, self.lines = path, set()
        self.start, self.cpp_name = block.start, block.function.name
        self.is_coroutine = janus_promise_symbol(block) is not None
        # clang moves each call of `await_suspend` into a function of its own.
        self.is_wrapper = "__await_suspend_wrapper" in block.function.linkage_name
        self.is_closure = "operator()" in self.cpp_name

    def name(self):
        """Returns `fee` for a function, and `Account.Deposit` for an arm of a `receive`."""
        if self.is_closure:
            return "closure"
        *owners, name = re.split("[(<]", self.cpp_name)[0].split("::")
        arm = re.fullmatch(r"on_([A-Z]\w*?)(_when_\w+|_\d+)?", name)
        name = arm[1] if arm else name.rstrip("_")
        return f"{owners[-1]}.{name}" if owners and owners[-1][:1].isupper() else name

    def outer_lines(self):
        """Returns the first and the last line, or nothing if the function has only one."""
        return (min(self.lines), max(self.lines)) if len(self.lines) > 1 else ()


@functools.lru_cache(maxsize=None)
def janus_functions_in(path):
    """Returns the functions of a Janus file, keyed by the address range of their code."""
    functions = {}
    for entry in janus_line_table(path):
        block = janus_function_block(entry.pc)
        if block is not None and entry.line > 0:
            key = block.start, block.end
            if key not in functions:
                functions[key] = JanusFunction(block, path)
            functions[key].lines.add(entry.line)
    return functions


def janus_function_of(block, symtab):
    """Returns the Janus function for a function's block, or None if it has no Janus lines."""
    if block is None or not janus_is_source(symtab):
        return None
    return janus_functions_in(symtab.fullname()).get((block.start, block.end))


def janus_line_table(path):
    """gdb finds the table of a file only through one of its lines that is inside a function."""
    for line in range(1, len(janus_source_lines(path)) + 1):
        try:
            return gdb.decode_line(f"'{path}':{line}")[1][0].symtab.linetable()
        except gdb.error as error:
            if "No source file" in str(error):
                break
    return ()


@functools.lru_cache(maxsize=None)
def janus_source_lines(path):
    try:
        with open(path, errors="replace") as source:
            return source.readlines()
    except OSError:
        return []


def janus_line_with_code(path, line):
    """Returns the first line from `line` on where a breakpoint can stop, or None."""
    lines = {each for function in janus_functions_in(path).values() for each in function.lines}
    later = sorted(each for each in lines if each >= line)
    return next((each for each in later if janus_line_starts(path, each)), None)


@functools.lru_cache(maxsize=None)
def janus_line_starts(path, line):
    """Returns the addresses at which a line begins, so that each run of it passes one of them."""
    functions = janus_functions_in(path)
    owners = [each for each in functions.values() if line in each.lines and not each.is_wrapper]
    if any(each.is_coroutine and line in each.outer_lines() for each in owners):
        return frozenset()
    # g++ creates a closure on its last line, and attributes the use of captures to its first.
    if any(each.is_closure and line in each.outer_lines()[1:] for each in owners):
        owners = [each for each in owners if each.is_closure]
    owners = [
        each
        for each in owners
        if not (each.cpp_name.startswith("operator()") and line in each.outer_lines()[:1])
    ]
    starts = {}
    for address in sorted(janus_addresses(path, line)):
        block = janus_function_block(address)
        function = block and functions.get((block.start, block.end))
        if function in owners and gdb.find_pc_line(address).line == line:
            if not function.is_coroutine or janus_is_in_coroutine_body(function, address):
                starts.setdefault(function, address)
    return frozenset(starts.values())


def janus_addresses(path, line):
    """Returns the addresses of gdb's breakpoint for a line, which are after any prologue."""
    point = janus_quietly(lambda: gdb.Breakpoint(source=path, line=line, internal=True))
    addresses = [location.address for location in point.locations]
    point.delete()
    return addresses


def janus_is_in_coroutine_body(function, address):
    if janus_promise_symbol(janus_function_block(address)).name == "_Coro_promise":
        # If g++ has only one line for a coroutine, the function that creates it has to stand in.
        return len(function.lines) > 1
    # clang copies the body into several functions, in each of which it is a nested block.
    is_resumed = ".resume" in gdb.execute(f"info symbol {address}", to_string=True)
    return is_resumed and (len(function.lines) == 1 or gdb.block_for_pc(address).function is None)


def janus_is_resumed_again(frame):
    """Returns whether a start of a line is in fact the return from a wait. That can happen with
    clang in a coroutine of one line, for which gdb offers only the entry of the function."""
    block = janus_function_block(frame.pc())
    function = janus_function_of(block, frame.find_sal().symtab)
    if not (function and function.is_coroutine and len(function.lines) == 1):
        return False
    return int(frame.read_var("__coro_frame", block)["__coro_index"]) > 0


def janus_quietly(action):
    """Returns the result of `action`, and discards what gdb prints meanwhile."""
    global janus_quiet_action
    results = []
    janus_quiet_action = lambda: results.append(action())
    gdb.execute("python janus_quiet_action()", to_string=True)
    return results[0]


def janus_forget_addresses(_):
    """Addresses change when the program starts, because it is then relocated."""
    janus_functions_in.cache_clear()
    janus_line_starts.cache_clear()
    janus_source_lines.cache_clear()


gdb.events.new_objfile.connect(janus_forget_addresses)
