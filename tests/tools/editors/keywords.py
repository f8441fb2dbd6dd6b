"""Checks that both grammars highlight exactly the keywords of the lexer."""

import json
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[3]
EDITORS = ROOT / "transpiler/tools/editors"
# The lexer knows these words only in order to explain what Janus has instead.
FOREIGN = {"genserver", "nil", "switch", "try"}
# This word is highlighted as a part of its pragma.
PRAGMAS = {"profile"}


def patterns_in(node):
    if isinstance(node, dict):
        yield node.get("match", "")
    if isinstance(node, (dict, list)):
        for child in node.values() if isinstance(node, dict) else node:
            yield from patterns_in(child)


tokens = (ROOT / "transpiler/syntax/tokens.def").read_text()
keywords = set(re.findall(r'JANUS_TOKEN\((?:key)?word_\w+, "(\w+)"\)', tokens)) - FOREIGN
keywords -= PRAGMAS

textmate = json.loads((EDITORS / "vscode/janus.tmLanguage.json").read_text())
lists = re.findall(r"\\b\(([a-z_|]+)\)", " ".join(patterns_in(textmate)))
highlights = (EDITORS / "tree-sitter-janus/queries/highlights.scm").read_text()
highlighted = {
    "the TextMate grammar": {word for words in lists for word in words.split("|")},
    # tree-sitter has nodes for the three literals and for `pub`.
    "highlights.scm": set(re.findall(r'"([a-z_]+)"', highlights)) - {"self"}
    | {"true", "false", "null", "pub"},
}
problems = [
    f"{grammar} {'lacks' if word in keywords else 'has the unknown'} keyword `{word}`"
    for grammar, words in highlighted.items()
    for word in sorted(words ^ keywords)
]
sys.exit("\n".join(problems) or None)
