"""`janusc state` and the dashboard keep, show and delete the entries of tables.

The argument is `sqlite` or `postgresql`.
"""

import json
import os
import pty
import re
import sqlite3
import subprocess
import sys
from contextlib import closing, suppress
from pathlib import Path
from urllib.parse import urlencode

from nodes import ANY_PORT, Node, request
from processes import (Failure, attempt, expect, expect_equal, expect_output, expect_refusal, run,
                       wait_until)

sys.path.insert(0, str(Path(__file__).parent))
from stores import ENGINES, STATE, UNFINISHED, interrupted  # noqa: E402

LARGE = 200  # lines of 100 kB, for which a restore needs several commits
RESTORE = *STATE, "restore"
IS_SQLITE = sys.argv[1] == "sqlite"
store = ENGINES[sys.argv[1]]()
program = run("janusc", "run", "--no-run", Path(__file__).with_name("channels.jan"))


def ask(*requests):
    replies = attempt(program, input="\n".join(requests)).stdout.splitlines()
    store.settle()
    return [reply.rpartition(": ")[2] for reply in replies]


def sql(statement):
    if not IS_SQLITE:
        return run(*store.server.psql("store"), input=statement)
    with closing(sqlite3.connect("store/shop.db", isolation_level=None)) as database:
        return (database.execute(statement).fetchone() or [None])[0]


def dump_to(name, code=0):
    done = attempt(*STATE, "dump")
    expect(done.returncode == code, done.stderr)
    Path(name).write_text(done.stdout)
    return done


def get(name, *options):
    return json.loads(run(*STATE, "get", "Channel", name, "--json", *options))["state"]


def all_keys(read_page):
    keys, after = [], None
    while after is not None or not keys:
        page = read_page(after)
        keys += [key for key, _ in page["entries"]]
        after = page["next"]
    return keys


def check_get():
    text = run(*STATE, "get", "Channel", "small")
    expect('  1: {"text":"<b>1\\nx","votes":1,"token":"<secret>"}\n' in text, text)
    expect("more entries follow: --table 'lines' --after '20'" in text, text)
    expect("hush" not in text and 'invitations: "<secret>"' in text, text)
    expect_equal(get("small", "--table", "invitations"), {"invitations": "<secret>"})
    expect_equal(get("small", "--reveal")["invitations"]["entries"], [["hush", 120]])
    expect_equal(get("cleared")["lines"], {"entries": [], "next": None})

    def keys_of(table, limit):
        options = "--table", table, "--limit", limit
        return all_keys(lambda at: get("small", *options, *(["--after", at] if at else []))[table])

    expect_equal(keys_of("lines", 60), list(range(1, 121)))
    words = "it's 100", "it's 120", "word 100", "word 120"
    expect_equal([key[:3] for key in keys_of("words", 1)], [[word, "6162", -0.5] for word in words])
    page = get("small", "--table", "words", "--after", '["word"]')["words"]
    expect_equal([key[0] for key, _ in page["entries"]], ["word 100", "word 120"])
    for complaint, *options in [("has no table `last`", "--table", "last"),
                                ("is not a valid i64", "--table", "lines", "--after", '"a"'),
                                ("requires --table", "--after", 1)]:
        expect_refusal(complaint, *STATE, "get", "Channel", "small", *options)


def check_set():
    for place in "lines", "lines.changes":
        expect_refusal("`lines` is a table", *STATE, "set", "Channel", "small", place, "[]")
    run(*STATE, "set", "Channel", "small", "topic", '"news"')
    expect_equal(ask("count small"), ["120"])


def check_dashboard_and_busy_dump():
    node = Node("busy", program, "--admin", ANY_PORT, "--admin-token", "t" * 20, reads_input=True,
                env={"JANUS_NODE": None})

    def api(path, **parameters):
        query = urlencode({"type": "channels.Channel", "key": "small"} | parameters)
        headers = {"authorization": "Bearer " + "t" * 20}
        return json.loads(request(f"{node.admin_url()}/api/{path}?{query}", None, headers)[1])

    def read_page(after):
        page = api("grain/entries", table="lines", **{"after": after} if after else {})
        expect("hush" not in str(page), page)
        return page

    expect_equal(api("grain")["tables"], ["lines", "words"])
    expect_equal(all_keys(read_page), list(range(1, 121)))
    expect("has no table" in api("grain/entries", table="invitations")["error"], "it shows secrets")

    node.send("chatter")
    wait_until(lambda: "busy" in run(*STATE, "ls", "Channel"), "the program writes")
    dump_to("busy.dump")
    expect_output("4 intact", *STATE, "verify")
    Path("stop").touch()
    node.await_log("^chatter: 0")
    node.kill()
    store.load("empty")
    expect_output("4 restored", *RESTORE, "busy.dump")
    busy, *others = ask("count busy", "count small", "count large", "count cleared")
    expect(int(busy) > 0, "the entries are not those of the row's moment")
    expect_equal(others, ["120", str(LARGE), "0"])


def check_progress():
    for words, line in ("verify", "verifying"), ("dump", "dumping"), ("restore all", "restoring"):
        terminal, end = pty.openpty()
        subprocess.run([*STATE, *words.split()], stdout=subprocess.DEVNULL, stderr=end, check=True)
        os.write(end, b"\n")
        expect(re.search(line + r": \d+ rows", os.read(terminal, 4096).decode()), "no progress")


def check_rm():
    store.load("filled")
    ask("announce small")  # its row outlives `rm`, because of its record of posts
    for name in "small", "large", "cleared", "news":
        attempt(*STATE, "rm", "Channel", name)
    expect_equal(int(sql("SELECT count(*) FROM janus_entries")), 0)
    expect_equal(json.loads(run(*STATE, "dump").splitlines()[-1])["janus_dump"], 7)
    expect_equal(ask("count small"), ["0"])


def check_damage():
    store.load("filled")
    damaged = "x'2132'" if IS_SQLITE else r"'\x2132'"  # the key 50
    sql(f"UPDATE janus_entries SET value = substr(value, 2) WHERE key = {damaged}"
        " AND length(value) < 1000")
    complaint = '["small"]: the table `lines` is damaged; the checksum is wrong for 1 of its'
    report = expect_output(complaint, *STATE, "verify", code=1)
    expect("2 intact, 0 unverified, 1 damaged" in report, report)
    expect(complaint in dump_to("rescued", code=1).stderr, "the dump lacks an entry silently")
    expect_equal(ask("count small"), ["StorageFailed"])
    run(*RESTORE, "all", "Channel", "small")
    expect_equal(ask("count small"), ["120"])
    store.load("empty")
    expect("may lack" in attempt(*RESTORE, "rescued").stderr, "the restore does not warn")
    keys = [key for key, _ in get("small", "--limit", 200)["lines"]["entries"]]
    expect_equal(keys, [number for number in range(1, 121) if number != 50])

    # After any other damage, each table is read from both ends.
    store.load("filled")
    sql(f"UPDATE janus_entries SET value = substr(value, 2) WHERE key = {damaged}"
        " AND length(value) < 1000")
    sql("INSERT INTO janus_entries (id, key, checksum, value)"
        f" VALUES (-1, {damaged}, 0, {damaged})")
    expect("only its first 49 and its last 70" in dump_to("ends", code=1).stderr, "it is silent")

    lines = Path("all").read_text().splitlines(keepends=True)
    first = next(at for at, line in enumerate(lines) if "@entries" in line)
    lines.insert(0, lines.pop(first))
    expect_refusal("damaged or cut off", *RESTORE, "/dev/stdin", input="".join(lines))


def count_large_entries():
    with suppress(sqlite3.OperationalError, Failure):  # the store has no tables yet
        return int(sql("SELECT count(*) FROM janus_entries WHERE length(value) > 10000"))
    return 0


def check_interruptions(saved, before, *grain):
    """Bisects a restore's writes, until a kill leaves a part of the large table in the store."""
    store.load(saved)
    present = count_large_entries()
    early, late = 0, len(interrupted("kill", 0, *RESTORE, "all", *grain)[1]) + 1
    written = 0
    while written in (0, LARGE):
        expect(late - early > 1, "no kill has come between two commits")
        number = (early + late) // 2
        store.load(saved)
        interrupted("kill", number, *RESTORE, "all", *grain)
        store.settle()
        written = count_large_entries() - present
        early, late = (early, number) if written else (number, late)
        if grain:
            expected = {0: before, LARGE: str(LARGE)}.get(written, "StorageFailed")
            expect_equal(ask("count large"), [expected])
    complaint = "the restore of its entries is unfinished" if grain else UNFINISHED
    expect_output(complaint, *STATE, "verify", code=None)
    expect(UNFINISHED in (log := attempt(program, input="count large").stderr) or complaint in log,
           f"the program does not name the restore: {log}")
    store.settle()
    run(*RESTORE, "all", *grain)
    expect_equal(ask("count large", "count small"), [str(LARGE), "120"])


store.load("empty")
ask("say small 100 1", "say small 20 1", f"say large {LARGE} 100000", "say cleared 5 1",
    "clear cleared")
store.save("filled")
expect_equal(json.loads(dump_to("all").stdout.splitlines()[-1])["janus_dump"], 8)
ask("say large 50 1")
store.save("longer")
store.load("filled")
check_get()
check_set()
check_progress()
check_dashboard_and_busy_dump()
check_rm()
check_damage()
check_interruptions("empty", None)
check_interruptions("longer", str(LARGE + 50), "Channel", "large")
