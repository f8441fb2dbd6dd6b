"""A node serves only once `main` waits, and has drained before that wait ends."""

import re
import select
import socket
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from nodes import ANY_PORT, Node, configure, fetch, join, request
from processes import expect, expect_equal, run, wait_until

PROGRAM = ["janusc", "run", Path(__file__).with_suffix(".jan"), "--"]


def buy(node, number):
    port = node.await_log(r"port (\d+)")
    return fetch(f"http://127.0.0.1:{port}/buy/{number}")


def is_ready(node):
    return request(node.admin_url() + "/readyz")[0] == "200 OK"


def stored_work():
    """`main` awaits a stored workflow, which needs a stored child. All other work waits."""
    configure(store="alone.db")
    run(*PROGRAM, "prepare")
    node = Node("alone", *PROGRAM, "setup", "held", env={"JANUS_NODE": None}, reads_input=True)
    node.await_log("the setup returns 20")
    expect(not is_ready(node), "a starting process is ready")
    node.send("")
    for work in "post", "reminder", "tariff other":
        expect_equal(node.await_log(rf"the {work} finds the tax (\d+)"), "20")
    expect(is_ready(node), "a serving process is not ready")
    node.drain()


def joint_start():
    """No node serves, and each `main` awaits the same workflow."""
    configure(store="joint.db", cluster="joint")
    nodes = [Node(name, *PROGRAM, "setup", "held", reads_input=True) for name in "xy"]
    for node in nodes:
        node.await_log("the setup returns 20")
    for node in nodes:
        node.crash()


def handover():
    """A grain that `main` has called leaves when another node serves, even if it has a task."""
    configure(store="handover.db", cluster="handover")
    starting = Node("starting", *PROGRAM, "setup", "held", reads_input=True)
    starting.await_log("the setup returns 20")
    serving = join("serving", *PROGRAM)
    where = "janusc", "cluster", "where", "life_cycle.Shop", "main"
    wait_until(lambda: run(*where) == "serving", "the grain has migrated")
    starting.crash()
    serving.crash()


def join_and_drain():
    """`a` waits in a server, and `b` in `cluster.run()`."""
    configure(store="shop.db", cluster="shop")
    systemd = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    systemd.bind("notify")
    a = join("a", *PROGRAM)
    notify = {"NOTIFY_SOCKET": str(Path("notify").absolute())}
    b = join("b", *PROGRAM, "held", "run", env=notify, reads_input=True)
    expect_equal({buy(a, number) for number in range(30)}, {"120"})
    expect(not is_ready(b), "a starting node is ready")
    expect(not select.select([systemd], [], [], 0)[0], "a starting node has notified systemd")
    b.send("")
    systemd.settimeout(120)
    expect_equal(systemd.recv(100), b"READY=1")

    for old, name in (a, "c"), (b, "d"):
        new = join(name, *PROGRAM)
        expect_equal({buy(old, number) for number in range(30, 60)}, {"120"})
        wait_until(lambda: is_ready(new), f"{name} is ready")
        old.drain()
        expect_equal(set(old.logged(r"an order leaves, and can mail: (\w+)")), {"true"})


def stop_of_owner():
    """An actor's supervisor stops after that actor."""
    configure(store="hub.db", cluster="hub")
    node = join("hub", *PROGRAM, "hub")
    node.await_log("port")
    node.drain()
    expect_equal(node.logged(r"the hub stops, and has a link: (\w+)"), ["true"])
    expect(node.logged("the link stops"), "the link's hook has not run")
    expect(node.logged("the child 'link' has not stopped"), "the log does not name the link")


def server_in_task():
    """A request is finished before `cluster.run()` returns."""
    configure(store="task.db", cluster="task")
    node = join("task", *PROGRAM, "run")
    port = node.await_log(r"port (\d+)")
    with ThreadPoolExecutor() as threads:
        response = threads.submit(fetch, f"http://127.0.0.1:{port}/slow")
        node.await_log("a slow request begins")
        node.drain()
        expect_equal(response.result(), "true")


def readiness_of_programs():
    serve = 'http.serve(0, |_| http.response(200, ""))'
    for body, readiness in [
        ("println(1)", []),
        (f"_ = {serve}", ["when_main_waits"]),
        (f"_ = await async {serve}", ["at_first_server"]),
        ("_ = async cluster.ready()\ncluster.run()", ["declared"]),
    ]:
        unused = "pub func unused() do cluster.run() end"
        Path("small.jan").write_text(f"{unused}\nfunc main() do\n{body}\nend\n")
        expect_equal(re.findall(r"Readiness::(\w+)", run("janusc", "emit", "small.jan")), readiness)


configure(admin=ANY_PORT)
readiness_of_programs()
stored_work()
joint_start()
handover()
join_and_drain()
stop_of_owner()
server_in_task()
