"""Checks what the tools, the log and the dashboard's API show of a service, and what they hide."""

import json
import re
import time
from pathlib import Path

from nodes import ANY_PORT, Node, configure, fetch, join, request
from processes import expect, expect_equal, expect_output, expect_refusal, run, wait_until
from sqlite_store import on_grains

TOKEN = "a-token-for-this-test"
TIME = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z "
PARCEL = "operated.Parcel", "first", 1
NEXT = {"type": "operated.Parcel", "key": ["order-77", 2]}
LOGINS = [{"type": "operated." + name, "key": "<secret>"} for name in ("Login", "Device")]


def masked(text):
    expect(not re.search("hunter|" + b"hunter".hex(), text), f"a secret is shown: {text}")
    return text


def tool(*words):
    return masked(run("janusc", *words))


def api(path, status="200"):
    found, text = request(f"{a.admin_url()}/api/{path}", None, {"authorization": "Bearer " + TOKEN})
    expect(found.startswith(status), f"{path} has responded with {found}: {text}")
    return json.loads(masked(text))


def all_pages(query):
    pages = [api("grains?" + query)]
    while pages[-1]["cursor"]:
        pages.append(api(f"grains?{query}&cursor={pages[-1]['cursor']}"))
    expect(all(len(page["grains"]) <= 50 for page in pages), "a page is too long")
    return [grain for page in pages for grain in page["grains"]]


def names(query):
    return [one["grain"]["name"] for one in all_pages(query)]


def reports():
    return [node["report"] for node in api("cluster")["nodes"] if node["report"]]


def totals(field):
    return sum(sum(report[field]) for report in reports())


program = run("janusc", "run", "--no-run", Path(__file__).with_name("operated.jan"))
configure(store="shop.db", admin_token=TOKEN)
a = join("a", program, "--cluster=shop", "--admin", ANY_PORT, "--log-format=untimed")
b = join("b", program, "--cluster=shop")

# A member without --admin measures from the first report on.
wait_until(lambda: len(reports()) == 2, "both nodes report")
fetch("http://127.0.0.1:" + b.await_log(r"^port (\d+)"))
wait_until(lambda: totals("http_latency_counts") == 1, "the request is counted")
wait_until(lambda: totals("commit_latency_counts") >= 120, "the commits are counted")
version = reports()[0]["version"]
expect(version["janus"] in run(program, "--version"), "the release is wrong")
if build := re.search(r"Build ID: (\w+)", run("readelf", "-n", program)):
    expect_equal(version["build"], build[1])

b.await_log(rf"^{TIME}\[INFO\] filled$")
b.await_log(rf"^{TIME}cluster: ")
a.await_log("^cluster: ")

call = "call", "--connect", a.await_up(), *PARCEL, "Refs"
expect_equal(json.loads(tool(*call)), [NEXT, LOGINS])
expect_output('["north","hunter2"]', "janusc", *call, "--reveal")
state = {"next": NEXT, "logins": LOGINS}
expect_equal(json.loads(tool("state", "get", *PARCEL, "--json"))["state"], state)
expect_equal(api("grain?type=Parcel&key=first&key=1")["state"], state)
sessions = tool("state", "ls", "@session").splitlines()
expect_equal(sessions, ["operated.Device\tnorth\t<secret>", "operated.Login\t<secret>"])
expect_output("operated.Login\thunter1", "janusc", "state", "ls", "@session", "--reveal")
expect("<secret>" in tool("state", "ls", "operated.Audit"), "a reference in a key is not masked")

for path in "grains?type=Counter", "grains?type=Score&index=count", "posts":
    expect_equal(request(f"{a.admin_url()}/api/{path}")[0], "401 Unauthorized")
counters = [f'Counter("c{number}")' for number in range(1, 121)]
expect_equal(names("type=Counter"), counters)
expect_equal(names("type=Device"), ['Device("north", <secret>)'])
expect_equal(names("type=Audit"), ["Audit(Login(<secret>))"])
scores = [f"Score({n})" for n in range(11, 112)]
expect_equal(names("type=Score&index=count&from=11&to=111"), scores)
expect_equal(all_pages("type=Score&index=count&equals=7")[0]["columns"], {"count": 7})
api("grains?type=Score&index=count&equals=many", "400")
api("grains?type=Score&index=count&equals=1&from=1", "400")
api("grains?type=Device&index=uses", "404")
api("grains?type=Counter&cursor=999", "404")

wait_until(lambda: api("posts")["pending_posts"][0]["crashes"] > 0, "the post has crashed")
for path in "posts", "grain?type=Parcel&key=first&key=1":
    [post] = api(path)["pending_posts"]
    expect_equal((post["message"], post["receiver"]["name"]), ("DepotMsg.Take", "Depot(<secret>)"))
    expect_equal(post["is_recalled"], False)
    expect(abs(post["made_at_ms"] / 1000 - time.time()) < 3600, f"a wrong time in {post}")
for node in b, a:
    node.drain()
    masked(node.log())

# What `get` prints is valid input, unless it is masked.
other = {"type": "operated.Parcel", "key": ["other", 200]}
tool("state", "set", *PARCEL, "next", json.dumps(other))
expect_refusal("its mask", "janusc", "state", "set", *PARCEL, "logins", json.dumps(LOGINS))

# A program without a cluster shows the same grains.
a = Node("alone", program, "--admin", ANY_PORT, env={"JANUS_NODE": None})
a.await_log("^port ")
expect_equal(names("type=Counter"), counters)
expect_equal(api("grain?type=Counter&key=c42")["state"], {"count": 42})
expect_equal(api("grain?type=Parcel&key=first&key=1")["state"]["next"], other)

# A row that has lost its state is not taken for one that never existed.
damage = "UPDATE grains SET bytes = NULL WHERE instr(key, CAST('c41' AS blob))"
expect_equal(on_grains("shop.db", damage), 1)
expect("is damaged" in api("grain?type=Counter&key=c41")["note"], "the loss is not shown")
expect_equal(api("grain?type=Counter&key=c0")["note"], "Nothing is stored under this key.")
a.drain()
