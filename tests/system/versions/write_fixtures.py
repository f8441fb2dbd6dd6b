"""Writes the stores that fixtures.py loads. It is not a test; see docs/internals/testing.md.

libfaketime sets the clocks back, so that the rows are in the past of every machine.
"""

import re

from bank import Store, build
from postgresql import find_programs
from processes import run, shifted_clock

PAST = shifted_clock("-3y")


def dump(store):
    if store.server:
        text = run(find_programs() / "pg_dump", "--no-owner", store.server.url())
        # These lines are comments, or are unknown to some versions of PostgreSQL.
        return re.sub(r"(?m)^(--.*|\\(un)?restrict .*|SET \w+_timeout .*|)(\n|\Z)", "", text)
    with store.connect() as database:
        lines = [
            f"PRAGMA {name} = {database.execute(f'PRAGMA {name}').fetchone()[0]};"
            for name in ("page_size", "application_id", "user_version", "journal_mode")
        ]
        return "\n".join([*lines, *database.iterdump(), ""])


program = build()
for engine in "sqlite", "postgresql":
    written = Store(engine, clock=PAST)
    run(program, "first", "report", env=PAST)
    run(program, "closed", "remind", "second", "remains", env=PAST)
    written.fixture.write_text(dump(written))
