"""Colours Janus source for Pygments. The keywords come from the compiler's list of tokens."""

import re
from pathlib import Path

from pygments.lexer import RegexLexer, bygroups, words
from pygments.token import Comment, Keyword, Name, Number, Operator, Punctuation, String, Text

TOKENS = (Path(__file__).parents[2] / "transpiler/syntax/tokens.def").read_text("utf-8")
KEYWORDS = re.findall(r"JANUS_TOKEN\(keyword_(\w+),", TOKENS)
# A contextual word such as `message` is also a valid name. It is coloured only where another word
# follows it, or where it starts a line and is the name of a hook.
CONTEXTUAL = "|".join(re.findall(r"JANUS_TOKEN\(word_(\w+),", TOKENS))


class JanusLexer(RegexLexer):
    name = "Janus"
    aliases = ["janus"]
    filenames = ["*.jan"]
    tokens = {
        "root": [
            (r"^( *)(on_\w+|migrate)(?=\()", bygroups(Text, Keyword)),
            (r"\n| +", Text),
            (r"(//|#).*|/\*(?s:.*?)\*/", Comment),
            (r'\$"', String, "interpolated"),
            (r'"""(?s:.*?)"""|"(\\.|[^"\\\n])*"', String),
            (r"'(\\.[^'\n]*|[^'\\])'", String.Char),
            (r"@\w+", Name.Decorator),
            (r"\d\w*(\.\d\w*)?", Number),
            (r"(func)( +)(\w+)", bygroups(Keyword, Text, Name.Function)),
            (r"(?<=[^.]\.)[a-z_]\w*", Name),
            (words(KEYWORDS + ["self"], suffix=r"\b"), Keyword),
            (rf'({CONTEXTUAL})(?= +(?!(end|in|and|or|else|catch)\b)[\w"])', Keyword),
            (r"([iu](8|16|32|64|128)|f32|f64|bool|char|void)\b", Keyword.Type),
            (r"[A-Z]\w*", Name.Class),
            (r"\w+", Name),
            (r"[-+*/%=<>!&|^~?]+", Operator),
            (r".", Punctuation),
        ],
        "interpolated": [
            (r'"', String, "#pop"),
            (r'\\.|\{\{|[^"\\{]+', String),
            (r"\{[^{}\n]*\}|\{", String.Interpol),
        ],
    }
