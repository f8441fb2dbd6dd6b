"""`schema diff`, the start of a program and the rehearsal judge the changes to a table."""

from pathlib import Path

from processes import attempt, expect, expect_output, run

TEXT = (Path(__file__).parents[1] / "interruptions" / "channels.jan").read_text()
TABLE = "var lines: Table[i64, Line]"
MAP = "var lines: SortedMap[i64, Line]"
CURE = "`migrate` never visits the entries of a table"
REVISED = "grain Channel", "@revision(2)\ngrain Channel"


def version(folder, *replacements):
    text = TEXT
    for old, new in replacements:
        expect(old in text, old)
        text = text.replace(old, new)
    Path(folder).mkdir(exist_ok=True)
    Path(folder, "channels.jan").write_text(text)
    return f"{folder}/channels.jan"


def step(body=""):
    return "    receive do", f"    migrate from 1 to 2 do {body} end\n    receive do"


def expect_diff(text, code, *replacements, old="table/channels.jan"):
    new = version("changed", *replacements)
    return expect_output(text, "janusc", "schema", "diff", old, new, "--accept", "no-rollback",
                         code=code)


table = version("table")
with_map = version("map", (TABLE, MAP))
other_key = "invitations: Table[String, i64]", "invitations: Table[i64, i64]"
other_key = other_key, ('invitations.set("hush"', "invitations.set(1")
renamed_field = ("votes: i64", "likes: i64"), ("votes: 1", "likes: 1")
moving = REVISED, step("let old_lines: SortedMap[i64, Line] = old.lines\n"
                       "for (number, line) in old_lines do lines.set(number, line) end")

for steps in (), (REVISED, step()):
    for change in [other_key, [("votes: i64", "votes: f64"), ("votes: 1", "votes: 1.0")],
                   [("votes: i64", "votes: i32")], [(TABLE, MAP)]]:
        expect("write a `migrate`" not in expect_diff(CURE, 1, *change, *steps), "a wrong cure")
    expect_diff('write @was("votes")', 1, *renamed_field, *steps)
    expect_diff('write @was("words")', 1, ("var words", "var terms"), ("words.set", "terms.set"),
                *steps)
    expect_diff("was renamed", 0, ("var words", '@was("words") var terms'),
                ("words.set", "terms.set"), *steps)
    expect_diff("is new", 0, ("votes: i64", "votes: i64, edits: i64 = 0"), *steps)
expect_diff("write a `migrate`", 1, old=with_map)
expect_diff("is taken over by `migrate`", 0, *moving, old=with_map)

run("janusc", "run", "--store", "map.db", with_map, input="say a 3000 1")
migrating = version("moving", *moving)
rehearse = "janusc", "test", "--seeds", 3, "--accept", "no-rollback", "--upgrade-from"
expect_output("the upgrade passed", *rehearse, "map", migrating, "--store", "map.db")
expect_output("count a: 3000", "janusc", "run", "--store", "map.db", migrating, input="count a")

# This version also fails unless it finds the first and the last entry that were handed over.
other_votes = version("votes", *moving, ("votes: 1", "votes: 2"), (
    "    receive do",
    "    on_activate do assert(last < 3 or lines.contains(1) and lines.contains(last)) end\n"
    "    receive do"))
report = expect_output("`lines[].1.votes` of Channel(\"news\") is 2, whereas the old version",
                       *rehearse, "moving", other_votes, "--store", "map.db", code=1)
expect("only a part of the entries was rehearsed for 1 of" in report, report)
expect(report.count("FAIL") == 1, report)

# A field that is set only in entries counts for a rollback as one in the state does.
with_edits = "votes: i64", "votes: i64, edits: i64 = 0"
rehearse = "janusc", "test", "--seeds", 1, "--upgrade-from", "table"
expect_output("the upgrade and the rollback passed", *rehearse, version("unset", with_edits))
expect_output("the new version sets `channels.Line.edits`", *rehearse,
              version("set", with_edits, ("votes: 1", "votes: 1, edits: 2")), code=1)
expect_output("the new version sets `channels.Line.edits`", *rehearse,
              version("zero", ("votes: i64", "votes: i64, edits: ?i64 = null"),
                      ("votes: 1", "votes: 1, edits: 0")), code=1)

refused = attempt("janusc", "run", "--store", "map.db",
                  version("refused", *moving, *other_key, *renamed_field), input="count a")
expect(CURE in refused.stderr and 'write @was("votes")' in refused.stderr, refused.stderr)
