"""Nothing takes a half-restored store for a whole one. The argument is `sqlite` or `postgresql`."""

import itertools
import os
import sys
from pathlib import Path

from nodes import Node
from processes import Process, attempt, expect, expect_equal, expect_output, expect_refusal, run

sys.path.insert(0, str(Path(__file__).parent))
from stores import ENGINES, KILLED, SHOP, STATE, UNFINISHED, grains_in, interrupted

CARTS = 600
RESTORE = *STATE, "restore"
store = ENGINES[sys.argv[1]]()


def expect_whole():
    expect_equal(grains_in(run(*STATE, "dump")), grains_in(dump))


def restore_a_part():
    """Kills restores at ever later writes, until one has written a grain."""
    # This creates the store, which takes more writes than the whole restore.
    expect_refusal("cut off", *RESTORE, "/dev/stdin", input="\n")
    for number in itertools.count(4):
        done, _ = interrupted("kill", number, *RESTORE, "shop.dump")
        expect(done.returncode == KILLED, f"the restore has ended by itself: {done.stderr}")
        if store.count_carts() > 1:
            return


def refused_until_repeated():
    store.load("empty")
    restore_a_part()
    store.settle()
    expect(UNFINISHED in attempt(SHOP, "sum", CARTS, CARTS).stderr, "the program has started")
    for words in "state verify", "state dump", "state rm shop.Cart 1", "cluster doctor":
        expect_output(UNFINISHED, "janusc", *words.split(), code=None)
    expect_refusal(UNFINISHED, *RESTORE, "shop.dump", "shop.Cart", 1)
    expect_refusal("unfinished restore of another dump", *RESTORE, "other.dump")
    expect_refusal("cut off", *RESTORE, "/dev/stdin", input=dump[: len(dump) // 2])
    expect_refusal(UNFINISHED, *STATE, "verify")
    run(*RESTORE, "/dev/stdin", input=dump)
    expect_whole()
    expect_output(f"its own state of {CARTS} grains", *RESTORE, "other.dump")
    expect_whole()


def bad_dump_leaves_no_usable_store():
    store.load("empty")
    expect_refusal("cannot read", *RESTORE, "mistyped.dump")
    os.mkfifo("pipe")
    restore = Process([*RESTORE, "pipe"], "pipe.log")
    Path("pipe").write_text(dump[: dump.rindex("\n") + 1])
    restore.expect_exit(2)
    expect_refusal(UNFINISHED, *STATE, "verify")
    run(*RESTORE, "shop.dump")
    expect_whole()


def running_program_waits():
    store.load("empty")
    shop = Node("shop", SHOP, env={"JANUS_NODE": None}, reads_input=True)
    shop.send("put 0 0 1", "count")
    shop.await_log("^count: 1")
    restore_a_part()
    expect_refusal(UNFINISHED, *STATE, "verify")
    shop.send(f"sum {CARTS} {CARTS}")
    shop.await_log(UNFINISHED)
    run(*RESTORE, "shop.dump")
    expect(shop.await_log(rf"^sum \d+ {CARTS}: (.*)") != "0", "a grain has begun again")
    shop.send(f"sum {CARTS - 9} {CARTS}")
    expect_equal(shop.await_log(rf"^sum {CARTS - 9} {CARTS}: (.*)"), "20")
    shop.kill()


def two_restores_do_not_mix():
    store.load("empty")
    names = "shop.dump", "other.dump", "shop.dump"
    for restore in [Process([*RESTORE, name], "together.log") for name in names]:
        expect(restore.wait() in (0, 2), "a restore has crashed")
    store.settle()
    if UNFINISHED in attempt(*STATE, "verify").stderr:
        run(*RESTORE, "shop.dump")
    dumps = [grains_in(Path(name).read_text()) for name in names]
    expect(grains_in(run(*STATE, "dump")) in dumps, "the store mixes two dumps")


def unfinished_pg_restore():
    script = run(store.server.psql()[0].with_name("pg_dump"), "--section=pre-data",
                 "--section=data", store.server.url("store"))
    store.load("empty")
    run(*store.server.psql("store"), input=script)
    expect_refusal(UNFINISHED, *STATE, "verify")


store.load("empty")
for items, name in (1, "other.dump"), (2, "shop.dump"):
    run(SHOP, "put", 1, CARTS, items)
    Path(name).write_text(dump := run(*STATE, "dump"))
refused_until_repeated()
bad_dump_leaves_no_usable_store()
running_program_waits()
two_restores_do_not_mix()
if sys.argv[1] == "postgresql":
    unfinished_pg_restore()
