"""Checks that each default argument of the prelude has the same value in the runtime's headers.

Usage: library_defaults.py ROOT

Generated code omits these arguments, so the C++ value is the one that a program gets.
"""

import math
import re
import sys
from pathlib import Path

ROOT = Path(sys.argv[1])
LIST = r"\(((?:[^()]|\([^()]*\))*)\)"


def code_in(files):
    return re.sub(r"(?m)(^|\s)//.*", "", "".join(file.read_text() for file in sorted(files)))


PRELUDE = code_in((ROOT / "transpiler/semantics/prelude").glob("*.jan"))
HEADERS = code_in((ROOT / "runtime-lib").glob("**/include/**/*.hpp"))


def split(parameters):
    """Returns the declaration and the default, or an empty string, of each parameter."""
    parts = re.findall(r'(?:"[^"]*"|<[^<>]*>|\[[^\]]*\]|[^,])+', " ".join(parameters.split()))
    return [part.strip().partition(" = ")[::2] for part in parts]


def class_body(name):
    return re.search(rf"(?ms)\b(?:struct|class) {name}(?: [^;\n]*)? {{$(.*?)^}};", HEADERS)[1]


def value_of(text):
    """Returns a form of a Janus or C++ constant that is equal in both languages."""
    if text in ("{}", "[]", '""', "null", "false"):
        return 0
    if text == "none":  # A timeout that is absent in C++ is the longest one in Janus.
        return 2**63 - 1
    if minutes := re.fullmatch(r"minutes\((\d+)\)", text):
        return 60000 * int(minutes[1])
    if re.fullmatch(r"[\d' *]+", text):
        return math.prod(int(factor) for factor in text.replace("'", "").split("*"))
    if seconds := re.fullmatch(r"seconds\((\d+)\)|(\d+)\.seconds", text):
        return 1000 * int(seconds[1] or seconds[2])
    if text.startswith("default_"):
        return value_of(re.search(rf"constexpr \S+ {text} = (.*);", HEADERS)[1])
    case = re.fullmatch(r"(?:\.|\{?\w+::)(\w+)[{}]*", text)
    return case[1] if case else text


def member_default(struct, path):
    name, _, rest = path.partition(".")
    member = re.search(rf"(\S+) {name} = (.*);", class_body(struct))
    return member_default(member[1], rest) if rest and member[2] == "{}" else member[2]


def cpp_declarations(function):
    """Returns the parameters of each C++ declaration that has default arguments."""
    scope, name = HEADERS, function["cpp"]
    if not name:
        owner = re.findall(r'@cpp\("janus::([\w:]+)"\)', PRELUDE[:function.start()])[-1]
        scope = class_body(owner.split("::")[-1])
        renamed = re.search(r'@cpp\("(\w+)"\)', function["marks"])
        name = renamed[1] if renamed else function["name"]
    found = re.findall(rf"[\w>]\s{name.split('::')[-1]}{LIST}", scope)
    return [split(one) for one in found
            if re.search(r"[ &]\w+ = ", one) and "<Bytes>" not in one]


def defaults_of(function):
    """Yields the name, the Janus default and the C++ default of each optional parameter."""
    parameters = {head.split(":")[0]: value for head, value in split(function[3]) if head != "self"}
    options = re.search(r'@options\("(.*?)"', function["marks"])
    entries = options[1].replace(":ms", "").split() if options else []
    paths = {path.split(".")[-1]: path for path in entries}
    # The grains of `http.api` become template arguments, and generated code tests a condition.
    omitted = "condition" if function["name"] == "step.until" else "grains"
    positional = [name for name in parameters if name not in paths and name != omitted]
    for declared in cpp_declarations(function) or [[("", "")] * len(parameters)]:
        for name, value in parameters.items():
            if name in paths:
                struct = declared[len(positional)][0].split()[0]
                yield name, value, member_default(struct, paths[name])
            elif value:
                yield name, value, declared[positional.index(name)][1]


compared, problems = 0, []
for function in re.finditer(r'(?P<marks>(?:@\w+(?:\("[^"]*"\))?\s+)*)(?:extern )?'
                            rf'func (?P<name>[\w.]+)[^(\n]*{LIST}(?:.*= "(?P<cpp>[\w:]+))?',
                            PRELUDE):
    for name, in_janus, in_cpp in defaults_of(function) if " = " in function[3] else []:
        compared += 1
        if value_of(in_janus) != value_of(in_cpp):
            problems.append(f"{function['name']}: `{name}` is {in_janus} in the prelude, "
                            f"but {in_cpp or 'required'} in C++")
print(f"compared {compared} default arguments")
if problems or compared == 0:
    sys.exit("\n".join(problems))
