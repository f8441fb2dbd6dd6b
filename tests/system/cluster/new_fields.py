"""A value of a stored type loses no field on its way to a node of an older version."""

from pathlib import Path

from nodes import configure, fetch, join, request
from processes import expect, expect_equal, run, wait_until


def start(name, version):
    node = join(name, "janusc", "run", f"{version}/bags.jan")
    node.url = "http://127.0.0.1:" + node.await_log(r"^port (\d+)")
    return node


configure(cluster="bags", store="bags.db")
source = Path(__file__).with_suffix(".jan").read_text()
for version, text in {"old": source, "new": source.replace("//next ", "")}.items():
    Path(version).mkdir()
    Path(version, "bags.jan").write_text(text)
old = start("old", "old")
run("janusc", "cluster", "pause-rebalancing")
new = start("new", "new")

outcomes = dict(new.logged(r"^= (.*): (.*)"))
refused = {what for what, outcome in outcomes.items() if outcome == "Err(Unhandled)"}
expect_equal(refused, {"set", "key", "nested", "case", "varying"})
expect_equal({outcomes[what][:2] for what in ("default", "plain case")}, {"Ok"})
old.await_log("`item` has a field that only another version of the program knows")

for path in "items", "keyed":
    expect_equal(fetch(f"{old.url}/{path}/cat"), "Err(UnknownField)")
expect_equal(
    request(f"{old.url}/api/Bag/cat/Items", "{}", {"Content-Type": "application/json"}),
    ("200 OK", '[{"id":"sword"},{"id":"sword"}]'),
)
fetch(f"{old.url}/copy/cat")
old.await_log("is stuck at the step 'read': the result of that step has a field")

expect("not_capable" in fetch(f"{old.url}/pull/cat"), "a new state has migrated to an old node")
expect("sword" not in fetch(f"{new.url}/items/bob"), "the post has not waited")

# After a rollback, the old version keeps the level in the state, but cannot pass it on.
new.drain()
for path in "items/cat", "cart/ann":
    expect_equal(fetch(f"{old.url}/{path}"), "Err(UnknownField)")
expect(fetch(f"{old.url}/pass/dan").startswith("Err("), "the old version has posted an item")
expect(fetch(f"{old.url}/share/dan/bob").startswith("Err("), "the old version has posted a copy")
expect_equal(fetch(f"{old.url}/host/cat"), "old")

# The old node hands its active and inactive grains over as soon as a new node serves again.
new = start("newer", "new")
wait_until(lambda: fetch(f"{old.url}/host/cat") == "newer", "an active grain is handed over")
for path in "cart/ann", "items/dan", "items/eve":
    items = fetch(f"{new.url}/{path}")
    if items == "Err(UnknownField)":  # the call has migrated, so its reply has passed the old node
        items = fetch(f"{new.url}/{path}")
    expect("level: 7" in items, f"{path} has replied with {items}")
expect_equal(fetch(f"{old.url}/share/eve/cat")[:2], "Ok")
wait_until(lambda: fetch(f"{new.url}/items/cat").count("sword") == 3, "the post of a copy arrives")

old.drain()
for owner in "bob", "copies":
    wait_until(lambda: "sword" in fetch(f"{new.url}/items/{owner}"), f"the sword of {owner}")
    expect("level: 7" in fetch(f"{new.url}/items/{owner}"), f"{owner} has lost the level")
expect_equal(fetch(f"{new.url}/items/cat").count("level: 7"), 3)
