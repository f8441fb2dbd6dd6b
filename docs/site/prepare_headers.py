"""Copies the public headers for Doxygen, with their line numbers unchanged.

usage: prepare_headers.py RUNTIME-FOLDER OUTPUT-FOLDER

Every public declaration needs a `///` comment, with these exceptions:
- The reference leaves out the folder and the namespace `detail`, specializations of `std::hash`
  and `type_info`, friend classes, deduction guides and definitions outside of their class.
- An overload shares the comment of the nearest overload above it.
- Default, copy and move constructors, destructors, operators and the names in CONVENTIONAL below
  have their usual meaning unless a comment says otherwise.
The `//` comment at the top of a header describes the file, and a `//` comment after a field or an
enumerator describes that member. This script relies on the layout that clang-format produces.
"""

import re
import sys
from pathlib import Path

HIDDEN = re.compile(
    r"^namespace detail \{\n[^\n]*\n\}$"  # clang-format adds no comment after a single line
    r"|^namespace ((?:janus::)?detail[\w:]*|std) \{$.*?^\} // namespace \1$"
    r"|^(?:///[^\n]*\n)*(?:"
    r"template <[^\n]*>\sstruct (?:std::hash|type_info)<.*?^\};$"  # specializations
    r"|template <[^\n]*\) -> \w+<[^\n]*>;$"  # deduction guides
    r"|template <[^\n(=]* \w+::\w+"  # members outside of their class
    r"(?:\([^\n]*;$|<[^\n(]*> = \w+;$|\([^\n]*\n\{$.*?^\}$)"
    r")|^ *(?:template <[^\n]*> )?friend [^(){};]*;",
    re.MULTILINE | re.DOTALL,
)
USUAL = "Has its usual meaning in C++."
CONVENTIONAL = {
    r"operator.*|~\w+|c?r?begin|c?r?end|what|await_(ready|suspend|resume)|promise_type": USUAL,
    r"(value|key|mapped|size|difference)_type|(const_)?(iterator|reference|pointer)": USUAL,
    r"iterator_(category|concept)": USUAL,
    r"serialize": "Saves or loads the value, as in Boost.Serialization.",
    r"to_text": "Returns the string that Janus prints for the value.",
}
LITERAL_OR_COMMENT = re.compile(r'"(\\.|[^"\\])*"|(?<!\w)\'(\\.|[^\'\\])+\'|//.*')
SCOPE = re.compile(r"(inline )?(namespace|class|struct|union)\b")


def without_template_heads(text):
    while text.startswith("template <"):
        depth = 0
        for end, character in enumerate(text):
            depth += (character == "<") - (character == ">")
            if character == ">" and depth == 0:
                break
        text = text[end + 1 :].lstrip()
    return text


def declared_name(head):
    """Returns the name of the function or alias that `head` declares, or None."""
    head = re.sub(r"\b(requires|decltype|explicit|noexcept) ?\(|\[\[.*?\]\]", " ", head)
    found = re.search(r"^using (\w+)|\b(operator\b[^(]*|operator\(\))\(|(~?\w+)\(", head)
    return found and found.group(found.lastindex)


def conventional_comment(name, head):
    if "= delete;" in head:
        return "Is deleted."
    if re.search(rf"(^| ){re.escape(name)}\((|{re.escape(name)}( const&|&&) ?\w*)\)", head):
        if name[0].isupper():
            return USUAL
    return next((text for names, text in CONVENTIONAL.items() if re.fullmatch(names, name)), None)


def declarations(code):
    """Yields the first line and the text of each declaration outside of function bodies."""
    start, depth = None, 0
    for number, line in enumerate(code):
        if start is None:
            if re.match(r"$|[#}]|\w+:$", line):
                continue
            start = number
        depth += sum(map(line.count, "({")) - sum(map(line.count, ")}"))
        head = without_template_heads(" ".join(code[start : number + 1]))
        opens_scope = depth == 1 and line.endswith("{") and SCOPE.match(head)
        has_body_below = code[number + 1 : number + 2] == ["{"]
        if opens_scope or (depth == 0 and line.endswith((";", "}")) and not has_body_below):
            yield start, head
            start, depth = None, 0


def comment_above(lines, number):
    first = number
    while lines[first - 1].lstrip().startswith("///"):
        first -= 1
    return " ".join(line.strip()[3:].strip() for line in lines[first:number])


def share_comments(lines):
    code = [LITERAL_OR_COMMENT.sub("", line).strip() for line in lines]
    comments = {}
    for number, head in declarations(code):
        if SCOPE.match(head):
            comments = {}
            continue
        name = declared_name(head)
        own = comment_above(lines, number)
        if not name or "///<" in lines[number]:
            continue
        if own:
            comments[name] = own
            continue
        shared, conventional = comments.get(name), conventional_comment(name, head)
        is_special = name[0].isupper() or "= delete;" in head
        comment = (conventional or shared) if is_special else (shared or conventional)
        if comment:
            lines[number] = f"/** {comment} */" + lines[number]


def expand_case_macros(text):
    """Replaces the local macros that declare the cases of a union by empty structs."""
    for name in re.findall(r"(?m)^#undef (\w+)", text):
        definition = rf"(?m)^#define {name}\b(.*\\\n)*.*"
        text = re.sub(definition, lambda found: "\n" * found.group().count("\n"), text)
        text = re.sub(rf"{name}\((\w+)\);", r"struct \1 {};", text)
    return text


def describe_file(lines):
    lines[0] = "/// @file"  # replaces `#pragma once`
    for number in range(1, len(lines)):
        if not lines[number].startswith("//"):
            break
        lines[number] = "///" + lines[number].lstrip("/")


def prepared(text):
    text = HIDDEN.sub(lambda hidden: "\n" * hidden.group().count("\n"), text)
    text = expand_case_macros(text)
    text = re.sub(r"JANUS_NEEDS_[A-Z]+ ?", "", text)
    lines = re.sub(r"(?m)^( +[^/\n]*[;,] +)// ", r"\1///< ", text).split("\n")
    share_comments(lines)
    describe_file(lines)
    return "\n".join(lines)


def main(runtime_folder, output_folder):
    for header in runtime_folder.glob("**/include/**/*.hpp"):
        parts = header.relative_to(runtime_folder).parts
        path = Path(*parts[parts.index("include") + 1:])
        if "detail" not in path.parts:
            copy = output_folder / path
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_text(prepared(header.read_text("utf-8")), "utf-8")


main(Path(sys.argv[1]), Path(sys.argv[2]))
