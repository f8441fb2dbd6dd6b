"""A value of a stored type loses no field on its way to a node of an older version."""

from pathlib import Path

from nodes import configure, fetch, join, request
from processes import expect, expect_equal, run, wait_until


def start(name, text):
    Path(name).mkdir()
    Path(name, "bags.jan").write_text(text)
    node = join(name, "janusc", "run", f"{name}/bags.jan")
    node.url = "http://127.0.0.1:" + node.await_log(r"^port (\d+)")
    return node


configure(cluster="bags", store="bags.db")
source = Path(__file__).with_suffix(".jan").read_text()
old = start("old", source)
run("janusc", "cluster", "pause-rebalancing")
new = start("new", source.replace("//next ", ""))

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

# The old version keeps the level in the state, but could not put it into a post.
expect(fetch(f"{old.url}/pass/cat").startswith("Err("), "the old version has posted an item")
expect("sword" not in fetch(f"{new.url}/items/bob"), "the post has not waited")

old.drain()
for owner in "bob", "copies":
    wait_until(lambda: "sword" in fetch(f"{new.url}/items/{owner}"), f"the sword of {owner}")
    expect("level: 7" in fetch(f"{new.url}/items/{owner}"), f"{owner} has lost the level")
expect_equal(fetch(f"{new.url}/items/cat").count("level: 7"), 2)
