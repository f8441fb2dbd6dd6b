"""Shows values in an editor, which needs one line of text for every value and lists the parts of a
value separately. The text has the syntax of Janus. This file follows printers.py in one script."""

import itertools
import json
import re
import sys

import gdb

janus_serves_editor = "gdb.dap" in sys.modules

JANUS_MAX_SUMMARY_PARTS = 8  # a summary must fit into one line
JANUS_MAX_SUMMARY_DEPTH = 2
JANUS_MAX_CHILDREN = 1000  # gdb reads all children of a value as soon as it shows the value
JANUS_MAX_TEXT_BYTES = 1 << 20


class JanusShape:
    """A value without the options, boxes and references around it. `kind` is "string", "array",
    "map", "tuple", "record", "enum" or "scalar". `text` is the content of a string, the name of a
    record or a case, or the whole text of a scalar."""

    def __init__(self, value):
        while True:
            if value.type.strip_typedefs().code in (gdb.TYPE_CODE_REF, gdb.TYPE_CODE_RVALUE_REF):
                value = value.referenced_value()
            self.printer = janus_printer(value)
            if self.printer is None or not isinstance(self.printer.shown, gdb.Value):
                break
            value = self.printer.shown
        self.value, self.type = value, value.type.strip_typedefs()
        self.kind, self.text = self.classify_printed() if self.printer else self.classify_plain()

    def classify_printed(self):
        shown, hint = self.printer.shown, self.printer.hint
        if hint == "string" and not isinstance(shown, str):
            length = min(shown.length, JANUS_MAX_TEXT_BYTES)
            content = gdb.selected_inferior().read_memory(shown.address, length)
            return "string", bytes(content).decode(errors="replace")
        if hint or shown in ("[]", "{}"):
            return hint or ("array" if shown == "[]" else "map"), shown if hint else None
        return "record" if isinstance(self.printer.parts, list) else "scalar", shown

    def classify_plain(self):
        name, code = self.type.name or "", self.type.code
        if code == gdb.TYPE_CODE_STRUCT and name.startswith("std::tuple<"):
            return "tuple", None
        if name.startswith("janus::Function<"):
            return "scalar", "closure"
        if code == gdb.TYPE_CODE_STRUCT and name and not name.startswith("std::"):
            return "record", name.split("<")[0].split("::")[-1]
        if code == gdb.TYPE_CODE_ENUM:
            return "enum", self.value.format_string(raw=True).split("::")[-1]
        if code == gdb.TYPE_CODE_INT:
            return "scalar", str(int(self.value))  # gdb would show a u8 as a character
        if code == gdb.TYPE_CODE_FLT and self.type.sizeof == 8:
            return "scalar", repr(float(self.value))
        return "scalar", self.value.format_string(raw=True)

    def parts(self):
        """Yields the name and the value of each part. The name of a map's entry is its key. A part
        that cannot be read is a string. Call this only once."""
        if self.kind == "map":
            flat = (value for _, value in self.printer.parts)
            return zip(flat, flat)
        if self.printer:
            return ((janus_field_name(name), value) for name, value in self.printer.parts)
        if self.kind == "tuple":
            return ((str(at), value) for at, value in enumerate(janus_tuple(self.value)))
        fields = self.type.fields() if self.kind == "record" else []
        fields = [field for field in fields if hasattr(field, "bitpos")]  # the others are static
        return ((janus_field_name(field.name or ""), self.value[field]) for field in fields)


def janus_field_name(name):
    """Undoes the spelling of `new` as `new_`, and of a positional field as `item0`."""
    return re.sub(r"^item(?=\d+$)|_$", "", name)


def janus_summary(value, depth=0):
    """Returns a line such as `Item { name: "lamp", sizes: [1, 2] }`."""
    if isinstance(value, str):
        return value
    try:
        shape = JanusShape(value)
        if shape.kind == "string":
            return json.dumps(shape.text, ensure_ascii=False)
        if shape.kind in ("scalar", "enum"):
            return "." * (shape.kind == "enum") + shape.text
        limit = JANUS_MAX_SUMMARY_PARTS if depth < JANUS_MAX_SUMMARY_DEPTH else 0
        parts = list(itertools.islice(shape.parts(), limit + 1))
    except (gdb.error, RuntimeError):
        return "<cannot be read>"
    texts = [janus_summary(part, depth + 1) for _, part in parts[:limit]]
    is_positional = shape.kind == "record" and bool(parts) and parts[0][0] == "0"
    if shape.kind in ("map", "record") and not is_positional:
        names = (janus_summary(name, depth + 1) for name, _ in parts)
        texts = [f"{name}: {text}" for name, text in zip(names, texts)]
    inside = ", ".join(texts + ["..."] * (len(parts) > limit))
    if is_positional:
        return f"{shape.text}({inside})"
    if shape.kind == "record":
        return f"{shape.text} {{ {inside} }}" if parts else shape.text
    opening, closing = {"array": "[]", "map": "{}", "tuple": "()"}[shape.kind]
    return (f"{shape.text} " if shape.text else "") + opening + inside + closing


class JanusSummaryPrinter:
    def __init__(self, value):
        self.value = value

    def to_string(self):
        return janus_summary(self.value)


class JanusTreePrinter(JanusSummaryPrinter):
    """gdb lets the user expand every value whose printer has the method `children`."""

    def children(self):
        shape = JanusShape(self.value)
        parts = shape.parts()
        for name, part in itertools.islice(parts, JANUS_MAX_CHILDREN):
            yield f"[{janus_summary(name)}]" if shape.kind == "map" else name, part
        if next(parts, None) is not None:
            yield "...", f"only the first {JANUS_MAX_CHILDREN} elements are listed"


def janus_editor_printer(value):
    """Leaves pointers, C arrays and the containers of C++ to gdb's other printers."""
    try:
        shape = JanusShape(value)
        is_number = shape.type.code in (gdb.TYPE_CODE_INT, gdb.TYPE_CODE_CHAR, gdb.TYPE_CODE_FLT)
        is_wrapped = shape.type != value.type.strip_typedefs()
        is_janus = (shape.type.name or "").startswith("janus::")
        if shape.kind == "scalar" and not (shape.printer or is_number or is_wrapped or is_janus):
            return None
        has_parts = next(shape.parts(), None) is not None
    except gdb.MemoryError:
        has_parts = False
    except gdb.error:
        return None
    return JanusTreePrinter(value) if has_parts else JanusSummaryPrinter(value)


if janus_serves_editor:
    janus_editor_printer.name = "janus-editor"
    (gdb.current_objfile() or gdb).pretty_printers.insert(0, janus_editor_printer)
