"""Parses every Janus file of the repository with the parser that `./dev editors` has built."""

import collections
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
WORK = pathlib.Path(os.environ["JANUS_EDITORS"]) / "work"
# The prelude, in transpiler/, has syntax that programs may not use.
FILES = sorted(str(file) for folder in ROOT.iterdir() if folder.name not in ("build", "transpiler")
               for file in folder.rglob("*.jan"))


def tree_sitter(command, *arguments):
    library = ["--lib-path", WORK / "grammar/janus.so", "--lang-name", "janus"]
    tool = WORK / "tree-sitter/bin/tree-sitter"
    return subprocess.run([tool, command, *library, *arguments], capture_output=True, text=True)


def trees_of(files):
    """Returns the text of each file's tree."""
    trees = re.split(r"^(?=\()", tree_sitter("parse", *files).stdout, flags=re.MULTILINE)[1:]
    assert len(trees) == len(files), "the parser has not finished every file"
    return trees


def trees_of_texts(texts):
    with tempfile.TemporaryDirectory() as folder:
        files = [pathlib.Path(folder, f"{at}.jan") for at in range(len(texts))]
        for file, text in zip(files, texts):
            file.write_bytes(text)
        return trees_of(files)


def shape_of(text):
    """Returns the names of the nodes in order, and the nesting as parentheses."""
    tree = re.sub(r" \[[\d, ]*\] - \[[\d, ]*\]|\w+: ", "", trees_of_texts([text.encode()])[0])
    return " ".join(tree.split())


def is_valid(file):
    with open(file) as source:
        result = subprocess.run(["janusc", "fmt", "-"], stdin=source, capture_output=True)
    return result.returncode == 0


class Grammar(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.trees = {file: tree for file, tree in zip(FILES, trees_of(FILES)) if is_valid(file)}

    def test_abi_is_14(self):
        self.assertIn("#define LANGUAGE_VERSION 14\n", (WORK / "grammar/src/parser.c").read_text())

    def test_no_error_where_janusc_finds_none(self):
        self.assertGreater(len(self.trees), 1000)
        damaged = [file for file, tree in self.trees.items() if re.search("ERROR|MISSING", tree)]
        self.assertEqual([], damaged)

    def test_constructs_are_those_that_janusc_finds(self):
        """The grammar is permissive, so a tree without errors could still be wrong."""
        names = {
            "actor_declaration": "actor|grain",
            "receive_statement": "receive",
            "match_expression": "match",
            "for_statement": "for",
            "supervisor_declaration": "supervisor",
            "test_declaration": "test",
        }
        for file, tree in self.trees.items():
            dump = subprocess.run(["janusc", "dump", "ast", file], capture_output=True)
            code = re.sub(r'"(\\.|[^"\\])*"', "", dump.stdout.decode(errors="replace"))
            found = collections.Counter(re.findall(r"\((\w+)", tree))
            for node, word in names.items():
                with self.subTest(file=file, node=node):
                    expected = re.findall(rf"(?<!\w)\((?:pub )?(?:{word})\s", code)
                    self.assertEqual(len(expected), found[node])

    def test_unfinished_files_are_parsed_to_their_end(self):
        texts = [pathlib.Path(file).read_bytes() for file in FILES]
        trees_of_texts([text[: len(text) * 2 // 3] for text in texts])

    def test_end_is_a_name_only_where_janusc_takes_it_for_one(self):
        self.assertRegex(shape_of("func f() do\n    let x =\nend\n"), "ERROR|MISSING")
        self.assertNotRegex(shape_of("let size = end - range.end\n"), "ERROR|MISSING")

    def test_contextual_words_are_names_elsewhere(self):
        self.assertEqual(
            "(source_file (expression_statement (assignment_expression (identifier) "
            "(member_expression (identifier) (identifier)))) "
            "(enum_declaration (type_identifier) (case_list)))",
            shape_of("message = error.type\nmessage M {}\n"),
        )

    def test_else_belongs_to_a_let_only_on_its_line(self):
        self.assertIn("(let_else", shape_of("let Some(x) = y else do\n    return\nend\n"))
        self.assertIn("(else_clause", shape_of("if a do\n    let (x, _) = y\nelse\n    b\nend\n"))

    def test_a_line_continues_only_with_an_operator(self):
        self.assertEqual(1, shape_of("a\n  // why\n  .b()\n  - c\n").count("_statement"))
        self.assertEqual(3, shape_of("a\n-b\n(c)\n").count("_statement"))

    def test_no_comment_begins_inside_an_interpolated_string(self):
        for text in "#{n}", "//{n}", "/*{n}*/", "{{#{n}}}":
            self.assertNotRegex(shape_of(f'let a = $"{text}"\n'), "ERROR|MISSING|comment")

    def test_queries_fit_the_grammar_and_the_dialect_of_vim(self):
        for query in (WORK / "grammar/queries").iterdir():
            result = tree_sitter("query", query, ROOT / "examples/wallet/main.jan")
            self.assertIn("capture: ", result.stdout, f"{query}: {result.stderr}")
            for pattern in re.findall(r'#match\? \S+ "(.*?)"', query.read_text()):
                self.assertRegex(pattern, r"^\^(\[[\w-]+\]\+?)+\$?$")


if __name__ == "__main__":
    unittest.main()
