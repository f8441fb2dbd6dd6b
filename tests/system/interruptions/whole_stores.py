"""Work on a whole store is done in bulk. The argument is `sqlite` or `postgresql`.

The test counts the statements of PostgreSQL, or the syncs of SQLite, for two numbers of grains.
"""

import re
import sys
from pathlib import Path

from processes import expect, expect_equal, expect_output, run
from store_counts import PERIODIC

sys.path.insert(0, str(Path(__file__).parent))
from stores import ENGINES, SHOP, STATE, grains_in, interrupted  # noqa: E402

SIZES = 5_000, 15_000
MIN_ROWS_PER_REQUEST = 150  # a page of keys, without their rows, has 128
IS_SQLITE = sys.argv[1] == "sqlite"
store = ENGINES[sys.argv[1]]()
if not IS_SQLITE:
    store.server.sql("ALTER SYSTEM SET log_statement = 'all'")
    store.server.sql("ALTER SYSTEM SET log_parameter_max_length = 0")
    store.server.sql("SELECT pg_reload_conf()")


def count_requests(*command):
    """Returns the command's output too. It leaves out what a program does at fixed intervals."""
    if IS_SQLITE:
        done, writes = interrupted("kill", 0, *command)
        expect(done.returncode == 0, done.stderr)
        return sum("sync" in write and write.endswith("-wal") for write in writes), done.stdout
    start = len(store.server.process.log())
    output = run(*command)
    store.settle()
    statements = store.server.process.log()[start:].split("LOG: ")
    # A query polls with `WHERE CASE` while it waits for the backfill.
    counted = [text for text in statements if re.search("janus_grains|FETCH", text)]
    return sum(not PERIODIC.search(text) and "WHERE CASE" not in text for text in counted), output


def measure(size):
    store.load("empty")
    run(SHOP, "put", 1, size, 1)
    run(SHOP, "litter")
    counts = {}
    counts["dump"], dump = count_requests(*STATE, "dump")
    Path("shop.dump").write_text(dump)
    counts["verify"], _ = count_requests(*STATE, "verify")
    store.load("empty")
    counts["restore"], _ = count_requests(*STATE, "restore", "shop.dump")
    expect_equal(grains_in(run(*STATE, "dump")), grains_in(dump))
    counts["backfill"], found = count_requests(SHOP, "count")
    expect_equal(int(found), size - 1)
    expect_output(f"{size - 1} intact, 0 unverified, 0 damaged", *STATE, "verify")
    return counts


def check_present_rows_stay(size):
    """A page that meets a row is written row by row, and the later pages in bulk again."""
    store.load("empty")
    run(SHOP, "put", 1, 1, 7)
    store.settle()
    expect_output(f"{size - 2} restored, 1 already there", *STATE, "restore", "shop.dump")
    expect_equal(int(run(SHOP, "sum", 1, 4)), 7 + 1 + 0 + 1)


small, large = map(measure, SIZES)
for work in small:
    expect((large[work] - small[work]) * MIN_ROWS_PER_REQUEST < SIZES[1] - SIZES[0],
           f"{work} has grown from {small[work]} to {large[work]} requests")
check_present_rows_stay(SIZES[1])
