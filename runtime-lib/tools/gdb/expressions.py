"""Evaluates Janus expressions for conditions, log points and watches, as `$janus("count > 1")`.
They may contain variables, literals, fields, indexes, operators, `len`, `is_empty` and
`contains(x)`. Nothing in the program is called. Python parses them, because this part of Janus
differs from Python only in a few tokens."""

import ast
import itertools
import math
import operator
import re

import gdb

JANUS_TOKENS = re.compile(
    r'"(?:\\.|[^"\\])*"'  # a string
    r"|(?P<character>'(?:\\.|[^'\\])')"
    r"|\d[\w.]*"  # a number
    r"|(?<![\w)\]\"])(?:[A-Z]\w*)?\.(?P<case>[A-Z]\w*)"  # `.Gold` or `Tier.Gold`
    r"|\.(?P<position>\d+)"  # `pair.0`
    r"|(?P<word>[A-Za-z_]\w*)"
)
JANUS_LITERALS = {"true": True, "false": False, "null": None}


def janus_divide(left, right):
    """Integer division rounds towards zero."""
    if isinstance(left, float) or isinstance(right, float):
        return left / right
    return abs(left) // abs(right) * (1 if (left < 0) == (right < 0) else -1)


JANUS_OPERATORS = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
    ast.Div: janus_divide,
    ast.Mod: lambda left, right: type(left)(math.copysign(abs(left) % abs(right), left)),
    ast.Eq: operator.eq,
    ast.NotEq: operator.ne,
    ast.Lt: operator.lt,
    ast.LtE: operator.le,
    ast.Gt: operator.gt,
    ast.GtE: operator.ge,
    ast.USub: operator.neg,
    ast.Not: operator.not_,
}


class JanusCase(str):
    """The name of a case of an enum or a message."""


def janus_parse(text):
    """Returns Python's syntax tree, in which names have the prefix `_`, so that none is a keyword
    of Python. Raises gdb.GdbError if the text is not an expression."""

    def translate(token):
        if token["character"]:
            return str(ord(ast.literal_eval(token["character"])))
        if token["case"]:
            return f"case('{token['case']}')"
        if token["position"]:
            return f"._{token['position']}"
        if token["word"] and token["word"] not in ("and", "or", "not"):
            return "_" + token["word"]
        return token[0]

    try:
        return ast.parse(JANUS_TOKENS.sub(translate, text.strip()), mode="eval").body
    except (SyntaxError, ValueError):
        raise gdb.GdbError(f"The debugger cannot read the expression `{text}`.") from None


def janus_plain(value):
    """Converts a value for an operator: to a number, a string, a case, None or a list of parts."""
    if not isinstance(value, gdb.Value):
        return value
    shape = JanusShape(value)
    if shape.kind == "string":
        return shape.text
    if shape.kind == "enum" or (shape.kind == "record" and shape.printer):
        return JanusCase(shape.text)
    if shape.kind != "scalar":
        return [janus_plain(part) for _, part in shape.parts()]
    if shape.printer:
        return None if shape.text == "null" else shape.text
    convert = {gdb.TYPE_CODE_BOOL: bool, gdb.TYPE_CODE_FLT: float}.get(shape.type.code, int)
    return convert(shape.value)


class JanusEvaluator(ast.NodeVisitor):
    """Each method returns a gdb.Value, or a Python value if the result is not in the program."""

    def __init__(self, variables):
        self.variables = variables

    def plain(self, node):
        return janus_plain(self.visit(node))

    def shape(self, node):
        value = self.visit(node)
        if not isinstance(value, gdb.Value):
            raise gdb.GdbError("Only the values of the program have fields, elements and methods.")
        return JanusShape(value)

    def generic_visit(self, node):
        raise gdb.GdbError("The debugger does not support this kind of expression.")

    def operator(self, node):
        return JANUS_OPERATORS.get(type(node)) or self.generic_visit(node)

    def visit_Constant(self, node):
        return node.value

    def visit_List(self, node):
        return [self.plain(element) for element in node.elts]

    def visit_Name(self, node):
        name = node.id[1:]
        if name in JANUS_LITERALS:
            return JANUS_LITERALS[name]
        if name in self.variables:
            return self.variables[name]
        state = JanusShape(self.variables["self"]).parts() if "self" in self.variables else ()
        found = next((value for field, value in state if field == name), None)
        if found is not None:
            return found
        symbol = gdb.lookup_symbol(name)[0]
        if symbol is None or not (symbol.is_variable or symbol.is_constant) or symbol.needs_frame:
            raise gdb.GdbError(f"There is no variable `{name}` here.")
        return symbol.value()

    def visit_Attribute(self, node):
        name = node.attr[1:]
        shape = self.shape(node.value)
        if name in ("len", "is_empty") and shape.kind in ("string", "array", "map"):
            if shape.type.name.startswith("janus::List<"):
                length = janus_elements(shape.value)[1]
            else:
                parts = shape.text.encode() if shape.kind == "string" else shape.parts()
                length = sum(1 for _ in parts)
            return length if name == "len" else length == 0
        for field, value in shape.parts() if shape.kind in ("record", "tuple") else ():
            if field == name:
                return value
        raise gdb.GdbError(f"The value has no field `{name}`.")

    def visit_Subscript(self, node):
        shape, index = self.shape(node.value), self.plain(node.slice)
        found = None
        if shape.kind == "map":
            found = next((value for key, value in shape.parts() if janus_plain(key) == index), None)
        elif shape.kind == "array" and index >= 0:
            found = next(itertools.islice(shape.parts(), index, None), (None, None))[1]
        if found is None:
            raise gdb.GdbError(f"The value has no element {index!r}.")
        return found

    def visit_Call(self, node):
        if isinstance(node.func, ast.Name) and node.func.id == "case":
            return JanusCase(node.args[0].value)
        method = node.func.attr[1:] if isinstance(node.func, ast.Attribute) else None
        if (method, len(node.args)) != ("contains", 1):
            raise gdb.GdbError("The debugger can call only `contains`.")
        shape = self.shape(node.func.value)
        if shape.kind not in ("string", "array", "map"):
            raise gdb.GdbError(f"The debugger can call `{method}` only on strings and collections.")
        if shape.kind == "string":
            return self.plain(node.args[0]) in shape.text
        elements = (key if shape.kind == "map" else value for key, value in shape.parts())
        return self.plain(node.args[0]) in map(janus_plain, elements)

    def visit_BoolOp(self, node):
        combine = all if isinstance(node.op, ast.And) else any
        return combine(self.plain(operand) for operand in node.values)

    def visit_UnaryOp(self, node):
        return self.operator(node.op)(self.plain(node.operand))

    def visit_BinOp(self, node):
        return self.operator(node.op)(self.plain(node.left), self.plain(node.right))

    def visit_Compare(self, node):
        if len(node.ops) > 1:
            self.generic_visit(node)
        return self.operator(node.ops[0])(self.plain(node.left), self.plain(node.comparators[0]))


def janus_evaluate(text):
    """Evaluates an expression in the selected frame. In a frame of C++, the expression is C++ too.
    Raises gdb.GdbError with a message for the user."""
    try:
        frame = gdb.selected_frame()
        call = next((each for each in janus_calls() if frame in each.frames), None)
        if call is None:
            return gdb.parse_and_eval(text)
        arguments, variables = call.variables()
        return JanusEvaluator({**arguments, **variables}).visit(janus_parse(text))
    except TypeError:
        raise gdb.GdbError(f"The types in `{text}` do not fit together.") from None
    except (gdb.error, ArithmeticError, ValueError) as error:
        raise gdb.GdbError(f"`{text}` cannot be evaluated: {error}") from None


def janus_display(value):
    """Returns the text of a result of janus_evaluate as `print` would write it."""
    if isinstance(value, gdb.Value):
        shape = JanusShape(value)
        return shape.text if shape.kind == "string" else janus_summary(value)
    if isinstance(value, bool):
        return str(value).lower()
    return "null" if value is None else str(value)


class JanusExpressionFunction(gdb.Function):
    """Evaluate a Janus expression, as in: break shop.jan:12 if $janus("count > 1 and not done")"""

    def __init__(self):
        super().__init__("janus")

    def invoke(self, text):
        value = janus_evaluate(text.string())
        return janus_display(value) if value is None or isinstance(value, list) else value


JanusExpressionFunction()
