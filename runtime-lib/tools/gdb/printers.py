"""Pretty-printers for the values of a Janus program. The library embeds this file (see
message/observation/debugger.cpp), so gdb finds it wherever the program is. The printers only read
memory and never call functions, so they also work on core files."""

import itertools
import re

import gdb


class JanusValue:
    """The output for one value, which is a string or another value, a list of children, or both."""

    def __init__(self, shown=None, parts=(), hint=None):
        self.shown, self.parts, self.hint = shown, parts, hint

    def to_string(self):
        return self.shown

    def children(self):
        return iter(self.parts)

    def display_hint(self):
        return self.hint


def janus_readable(values):
    """Yields values until one cannot be read, as happens in an uninitialised variable."""
    try:
        yield from values
    except (gdb.error, RuntimeError):
        yield "<cannot be read>"


def janus_parts(values, hint="array", empty="[]"):
    """Shows the elements of a collection. gdb itself applies the limit of `print elements`."""
    values = iter(values)
    first = next(values, None)
    if first is None:
        return JanusValue(empty)
    values = janus_readable(itertools.chain([first], values))
    return JanusValue(None, ((f"[{at}]", value) for at, value in enumerate(values)), hint)


def janus_not_made():
    """Shows an unreadable value, which is usually a local variable before its declaration."""
    return JanusValue("<not initialised>")


# -- containers that Janus values are built on


def janus_optional(optional):
    """Returns the content of an Option, or None if it is empty."""
    return optional["value_"] if optional["is_some_"] else None


def janus_variant(variant):
    """The number of the alternative that a Variant holds, and its value."""
    number = int(variant["index_"])
    wanted = variant.type.strip_typedefs().template_argument(number)
    return number, variant["bytes_"].address.cast(wanted.pointer()).dereference()


def janus_tuple(values):
    """The elements of a std::tuple."""
    layer = values[values.type.strip_typedefs().fields()[0]]
    while layer is not None:
        rest = None
        for base in layer.type.fields():
            if base.name.startswith("std::_Head_base"):
                yield layer[base]["_M_head_impl"]
            else:
                rest = layer[base]
        layer = rest


def janus_deque(content):
    """Yields the elements of a std::deque, which are stored in blocks of about 512 bytes."""
    at, end = content["_M_impl"]["_M_start"], content["_M_impl"]["_M_finish"]
    element, last, node, stop = at["_M_cur"], at["_M_last"], at["_M_node"], end["_M_cur"]
    size = last - at["_M_first"]
    while element != stop:
        yield element.dereference()
        element += 1
        if element == last:
            node += 1
            element = node.dereference()
            last = element + size


def janus_tree(tree):
    """Yields the elements of a std::multiset in order. Each follows the links of its node."""
    element = tree.type.strip_typedefs().template_argument(0)
    header = tree["_M_t"]["_M_impl"]["_M_header"]
    offset = max(header.type.sizeof, element.alignof)
    node, above = header["_M_parent"], []
    while node or above:
        if node:
            if len(above) > 128:  # deeper than a balanced tree can be
                raise gdb.MemoryError("no such tree")
            above.append(node)
            node = node["_M_left"]
        else:
            node = above.pop()
            yield gdb.Value(int(node) + offset).cast(element.pointer()).dereference()
            node = node["_M_right"]


# -- the values of Janus


def janus_shared(value):
    """The content of a detail::Shared; None if it is empty."""
    held = value["held_"]
    return held["content"] if held else None


def janus_string(value):
    content = value["bytes_"]
    size = int(content[23]) & 0xFF
    if size != 0xFF:
        if size > 23:
            return janus_not_made()
        text = bytes(int(content[at]) & 0xFF for at in range(size))
        return JanusValue(text.decode(errors="replace"), hint="string")
    # A pointer to the text, and then the length.
    pointer, length = (
        int.from_bytes(bytes(int(content[at]) & 0xFF for at in range(first, first + 8)), "little")
        for first in (0, 8)
    )
    start = gdb.Value(pointer).cast(gdb.lookup_type("char").pointer())
    return JanusValue(start.lazy_string("utf-8", length), hint="string")


def janus_elements(value):
    """Returns the data pointer, size and capacity of a List."""
    array = value["elements_"]
    data, header = array["data_"], array["header_"]
    capacity = (int(header["limit"]) - int(data)) // data.type.target().sizeof if header else 0
    return data, int(array["size_"]), capacity


def janus_list(value):
    data, size, capacity = janus_elements(value)
    if size > capacity:
        return janus_not_made()
    return janus_parts((data + at).dereference() for at in range(size))


def janus_slice(value):
    first = value["held_"]["data_"] + value["offset_"]
    return janus_parts((first + at).dereference() for at in range(int(value["length_"])))


def janus_bytes(value):
    data, size, _ = janus_elements(value["bytes_"])
    shown = [int((data + at).dereference()) for at in range(min(size, 200))]
    text = "".join(chr(byte) if 32 <= byte < 127 else f"\\x{byte:02x}" for byte in shown)
    return JanusValue(f'b"{text}"' + ("..." if size > len(shown) else ""))


def janus_entries(value):
    """Yields the entries of a HashMap or Set in insertion order, skipping removed entries."""
    table = janus_shared(value["table_"])
    if table is None:
        return
    slots = table["slots_"]
    count = int(slots["end_"] - slots["begin_"])
    if not 0 <= count <= slots["limit_"] - slots["begin_"]:
        raise gdb.MemoryError("no such table")
    for at in range(count):
        entry = janus_optional((slots["begin_"] + at).dereference()["entry"])
        if entry is not None:
            yield entry


def janus_ordered_entries(value):
    """The entries of a SortedMap or a PriorityQueue, in order."""
    table = janus_shared(value["table_"])
    return (node["entry"] for node in janus_tree(table["nodes_"])) if table is not None else ()


def janus_map(entries):
    flat = (part for entry in entries for part in janus_tuple(entry))
    return janus_parts(flat, hint="map", empty="{}")


def janus_set(value):
    return janus_parts(janus_entries(value), empty="{}")


def janus_double_ended(value):
    content = janus_shared(value["elements_"])
    return janus_parts(janus_deque(content["elements"]) if content is not None else ())


def janus_option(value):
    content = janus_optional(value)
    return JanusValue("null" if content is None else content)


def janus_result(value):
    number, content = janus_variant(value["content_"])
    if number == 1:
        return JanusValue("error", [("error", content["error"])])
    is_empty = content.type.strip_typedefs().name == "janus::Unit"
    return JanusValue("ok", [] if is_empty else [("value", content)])


def janus_box(value):
    content = janus_shared(value["content_"])
    return JanusValue("null" if content is None else content)


def janus_lazy(value):
    if not value["is_made_"]["_M_base"]["_M_i"]:
        return janus_not_made()
    return JanusValue(value["content_"])


def janus_error(value):
    return JanusValue(value["name_"])


def janus_text(view):
    """A std::string_view as a Python string."""
    return view["_M_str"].string("utf-8", "replace", int(view["_M_len"]))


def janus_shown_name(stored):
    """`chat.Room` is shown as `Room`, `shop.Cell[shop.Item]` as `Cell[shop.Item]`."""
    return stored[stored.split("[")[0].rfind(".") + 1 :]


def janus_held(atomic):
    """Returns the value in a std::atomic."""
    content = atomic.type.strip_typedefs().template_argument(0)
    return atomic.address.cast(content.pointer()).dereference()


def janus_actor(cell):
    """Returns the name and Pid of the cell's actor, such as `Room` and `<3>`."""
    kind = janus_held(cell["kind"])
    name = janus_shown_name(janus_text(kind["name"])) if kind else ""
    return name or "task", f"<{int(janus_held(cell['number']))}>"


def janus_pid(value):
    node, number = int(value["node"]), int(value["number"])
    return JanusValue(f"<{node}/{number}>" if node else f"<{number}>")


def janus_reference(value):
    address = value["address_"]
    number, cell = int(address["number"]), address["cell"]
    if number == 0:
        return JanusValue("nobody")
    is_grain = int(address["generation"]) >> 31
    if not cell or not (is_grain or janus_held(cell["generation"]) == address["generation"]):
        return JanusValue(f"<{number}>" + ("" if is_grain else ", which is gone"))
    return JanusValue(" ".join(janus_actor(cell)))


def janus_reply(value):
    slot = int(value["bits_"]) & ~3
    if not slot:
        return JanusValue("Reply, sent" if int(value["bits_"]) == 2 else "Reply to nobody")
    waiter = gdb.Value(slot).cast(gdb.lookup_type("janus::detail::ReplySlot").pointer())["waiter"]
    return JanusValue(f"Reply to <{int(janus_held(waiter['number']))}>" if waiter else "Reply")


def janus_channel(value):
    state = value["state_"]["object_"]
    if not state:
        return janus_not_made()
    state = state.cast(state.dynamic_type)
    text = "Channel, closed" if state["closed_"] else "Channel"
    return JanusValue(text, janus_parts(janus_deque(state["buffer_"])).parts, "array")


def janus_is_machinery(kind):
    """Returns whether the type is coroutine bookkeeping, which would clutter `info locals`."""
    if re.match("janus::(detail::TaskPromise|ScopeExit|detail::Waiter$)", kind.name or ""):
        return True
    fields = kind.fields()
    return bool(fields) and fields[0].is_base_class and janus_is_machinery(fields[0].type)


def janus_sum(value):
    """Shows the current case of a message or another sum type, with its fields."""
    _, content = janus_variant(value["value"])
    name = content.type.strip_typedefs().name
    if not name.startswith(value.type.strip_typedefs().name + "::"):
        return JanusValue(content)  # a OneOf, whose content shows its own type
    fields = content.type.strip_typedefs().fields()
    return JanusValue(name.split("::")[-1], [(field.name, content[field]) for field in fields])


janus_printers = {
    "janus::String": janus_string,
    "janus::Bytes": janus_bytes,
    "janus::List": janus_list,
    "janus::Slice": janus_slice,
    "janus::HashMap": lambda value: janus_map(janus_entries(value)),
    "janus::SortedMap": lambda value: janus_map(janus_ordered_entries(value)),
    "janus::Table": lambda value: JanusValue(
        "Table, whose entries are in the store" if value["changes_"] else "Table, empty"
    ),
    "janus::PriorityQueue": lambda value: janus_parts(janus_ordered_entries(value)),
    "janus::Set": janus_set,
    "janus::Deque": janus_double_ended,
    "janus::Option": janus_option,
    "janus::Result": janus_result,
    "janus::Box": janus_box,
    "janus::Lazy": janus_lazy,
    "janus::Error": janus_error,
    "janus::ActorRef": janus_reference,
    "janus::SupervisorRef": janus_reference,
    "janus::Reply": janus_reply,
    "janus::Channel": janus_channel,
    "janus::Nursery": lambda value: JanusValue("Nursery"),
    "janus::Pid": janus_pid,
    "janus::Duration": lambda value: JanusValue(f"{int(value['nanoseconds_']) / 1e6:g} ms"),
    "janus::Timestamp": lambda value: JanusValue(
        f"{int(value['microseconds_']) / 1e3:.3f} ms since 1970"
    ),
    "janus::OneOf": janus_sum,
}


def janus_printer(value):
    """Returns gdb's printer for the value, or None if its type or layout is not recognised."""
    kind = value.type.strip_typedefs()
    if kind.code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF):
        kind = kind.target().strip_typedefs()
    if kind.code != gdb.TYPE_CODE_STRUCT or kind.name is None:
        return None
    show = janus_printers.get(re.sub("<.*", "", kind.name, flags=re.DOTALL))
    try:
        if show is None and kind.name.startswith("janus::") and janus_is_machinery(kind):
            return JanusValue("...")
        if show is None:
            fields = kind.fields()
            if len(fields) != 1 or fields[0].name != "value":
                return None
            if not str(fields[0].type.strip_typedefs()).startswith("janus::Variant<"):
                return None
            show = janus_sum
        if value.type.strip_typedefs().code != gdb.TYPE_CODE_STRUCT:
            value = value.referenced_value()
        return show(value)
    except (gdb.MemoryError, RuntimeError):
        return janus_not_made()
    except gdb.error:
        return None  # fall back to gdb's default output


janus_printer.name = "janus"
(gdb.current_objfile() or gdb).pretty_printers.insert(0, janus_printer)
