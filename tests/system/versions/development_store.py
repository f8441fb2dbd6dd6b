"""A store from before format 4 is refused untouched, and its dump is restored or refused whole."""

import re
from pathlib import Path

from bank import FOLDER, Store, build
from processes import expect, expect_equal, expect_output, expect_refusal, run

SAVED = FOLDER / "development"
RESTORE = ["janusc", "state", "restore"]


def check_refusal(store, script):
    store.execute(script)
    untouched = store.contents()
    for command in (
        [program, "write"],
        [program, "--cluster=diary", "--listen=127.0.0.1:0", "write"],
        ["janusc", "state", "dump"],
        ["janusc", "cluster", "reset"],
        [*RESTORE, SAVED / "settled.dump"],
    ):
        output = expect_output("janusc state dump --store", *command, code=None)
        expect("janusc state restore store.dump" in output, output)
    expect(store.contents() == untouched, "a refused store has changed")


def check_pending_work(store):
    output = expect_refusal("nothing was restored", *RESTORE, SAVED / "pending.dump")
    for reason in (
        r'Diary \["eve"\]: the post \d+ \(Write\) is pending',
        r'Diary \["bob"\]: the post \d+ \(Refuse\) is a dead letter',
        r'Login \["<secret>"\]: the stored reply',
        r"""Trip \["long"\]: the workflow is running, at the step 'rest'""",
        r"Spot .*: a key holds a float",
        r"diary.Page and diary.Sheet",
    ):
        expect(re.search(reason, output), f"{reason} is missing in {output}")
    expect_refusal("Cell[i64]: the dump lacks the type", *RESTORE, SAVED / "untyped.dump")
    settled = (SAVED / "settled.dump").read_text()
    for text, reason in (
        (settled.replace('"janus_dump":1', '"janus_dump":99'), "has format 99"),
        (settled[:-10], "cut off"),
    ):
        Path("bad.dump").write_text(text)
        expect_refusal(reason, *RESTORE, "bad.dump")
    expect_equal(store.count("true"), 0)


def check_restore(store):
    expect_output("5 restored", *RESTORE, SAVED / "settled.dump")
    expect_output("0 restored, 5 already there", *RESTORE, SAVED / "settled.dump")
    expect_output("1 restored", *RESTORE, SAVED / "untyped.dump", env={"JANUS_KEEP_UNTYPED": 1})
    expect_output('"rest"', "janusc", "state", "get", "diary.Trip", "done")
    store.finish_work(program)
    expect_equal(run(program, "show"), (SAVED / "shown.txt").read_text().strip())
    fired = re.search("fired: (.*)", run("janusc", "state", "get", "diary.Diary", "ann"))[1]
    expect_equal(sorted(re.findall(r"\w+", fired)), ["often", "once", "yearly"])
    expect_output("1 restored", *RESTORE, SAVED / "errors.dump")
    expect_equal(
        run(program, "show_errors"),
        "5\nActorDead true\n(1, 1700000000123) {1700000000123} Page(1700000000123, Calm)",
    )
    expect_output(" 0 damaged", "janusc", "state", "verify")


program = build(SAVED / "diary.jan")
for engine in "sqlite", "postgresql":
    target = Store(engine)
    check_refusal(target, (SAVED / f"{engine}.sql").read_text())
    if target.server:
        target.execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public")
    else:
        target = Store(engine, "new")
    check_pending_work(target)
    check_restore(target)

# `sqlite3 .dump` leaves out the pragma that has the format.
without_pragmas = re.sub(r"(?m)^PRAGMA .*", "", (SAVED / "sqlite.sql").read_text())
check_refusal(Store("sqlite", "copy"), without_pragmas)
