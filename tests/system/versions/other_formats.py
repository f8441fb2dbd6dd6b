"""Programs and commands refuse a store or a dump of an unknown format, and change nothing."""

import json
from pathlib import Path

from bank import Store, build
from processes import attempt, expect, expect_equal, expect_refusal, run
from saved_stores import MEMBER, dump

RESTORE = "janusc", "state", "restore"


def check_refusal(store, reason):
    untouched = store.contents()
    for command in (
        [program, "first"],
        [program, *MEMBER, "first"],
        ["janusc", "state", "dump"],
        ["janusc", "cluster", "reset"],
        [*RESTORE, "good.dump"],
    ):
        done = attempt(*command)
        expect(done.returncode != 0, f"{command} has used the store")
        expect(reason in done.stderr and "It was not changed." in done.stderr, done.stderr)
    expect(store.contents() == untouched, "a refused store has changed")


program = build()
for engine in "sqlite", "postgresql":
    store = Store(engine)
    run(program, "first")
    good = dump()
    Path("good.dump").write_text(good)
    for other, reason in (6, "is older than 7"), (10, "written by a newer Janus"):
        store.execute(f"UPDATE janus_format SET version = {other};")
        if engine == "sqlite":
            store.execute(f"PRAGMA user_version = {other};")
        check_refusal(store, reason)

store = Store("sqlite", "empty")
run(program)
rows = store.count("true")
own = json.loads(good.splitlines()[-1])["janus_dump"]
for other in own - 1, own + 2:  # a dump with entries has the next number
    Path("other.dump").write_text(good.replace(f'"janus_dump":{own}', f'"janus_dump":{other}'))
    expect_refusal(f"has format {other}", *RESTORE, "other.dump")
expect_equal(store.count("true"), rows)
