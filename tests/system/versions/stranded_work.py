"""Deploys versions that lack the code which has made, or would handle, the pending work."""

import re

from bank import FOLDER, Store, build, expect_report, start, write_version
from processes import expect_equal, expect_output, run, wait_until
from sqlite_store import on_grains

NO_POSTS = (r"\.post\(", ".send(")
NO_KEYS = (r'key: (step|\$".*?"), |@idempotency.*', "")
NO_HOOK = (r"(?s)on_reminder.*?\n    end", "")
NO_REMINDERS = (r"self\.remind\(.*", "println()")


def posts_in(table):
    """Returns the key of the sender and the number of each post."""
    return re.findall(r"\[(\d+)\] (\d+):", run("janusc", "state", table, "ls"))


def expect_objection(text, source):
    expect_output(text, "janusc", "schema", "diff", FOLDER / "bank.jan", source, code=1)


def check_sender_without_posts():
    """The sender has also lost its hook and `@persist(.turn)`."""
    lazy = ("grain Account", r"@persist(.interval(1.hours)) \g<0>")
    source = write_version("lazy", NO_POSTS, NO_KEYS, NO_HOOK, NO_REMINDERS, lazy)
    expect_objection("has lost `on_reminder`", source)
    store = Store("sqlite", "lazy")
    run(old, "closed", "remind", "first")
    node = start(build(source))
    wait_until(lambda: not posts_in("outbox"), "the posts are delivered")
    node.await_log("bank.Account have overdue work")
    node.drain()
    store.finish_work(old)
    expect_report(old, paid=10, reminded=10)


def check_missing_receiver():
    """Two of the posts have been handled, but their acknowledgements are lost."""
    store = Store("sqlite", "missing")
    run(old, "closed", "first")
    table = on_grains(store.file, "SELECT name FROM janus_types WHERE type = 'bank.Account'")
    store.execute(f"CREATE TABLE saved AS SELECT * FROM {table} WHERE type = 'bank.Account'"
                  " ORDER BY key LIMIT 2")
    # Each post gets its own process. Otherwise the first sender may report its acknowledgement, and
    # the ledger then prunes that sender's mark when it handles the second post.
    for place in 0, 1:
        store.execute(f"DELETE FROM {table} WHERE type = 'bank.Account'; INSERT INTO {table}"
                      f" SELECT * FROM saved ORDER BY key LIMIT 1 OFFSET {place}")
        store.finish_work(old)
    store.execute(f"REPLACE INTO {table} SELECT * FROM saved")
    handled = posts_in("outbox")
    expect_equal(len(handled), 2)
    run(old, "closed", "second")
    *returned, dropped = posts_in("outbox")
    run("janusc", "state", "outbox", "drop", "bank.Account", *dropped)
    for post in returned:
        run("janusc", "state", "outbox", "return", "bank.Account", *post)
    replaced = (r"\bLedger\b", "Journal"), ("grain Journal", r'@ignores("bank.Ledger") \g<0>')
    store.finish_work(build(write_version("missing", *replaced)))
    expect_equal(posts_in("dead"), [post for post in returned if post not in handled])


old = build()
check_sender_without_posts()
check_missing_receiver()
unfit = write_version("unfit", NO_POSTS,
                      ("grain Ledger", r"@persist(.interval(1.hours)) \g<0>"))
expect_objection("could not receive the posts", unfit)
