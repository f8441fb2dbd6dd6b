"""A node stays within its memory limit while many large grains are needed at once."""

import json
import re
from pathlib import Path

from nodes import ANY_PORT, Node, configure, request
from processes import attempt, expect, expect_equal, run, shifted_clock, wait_until

LIMIT_MIB = 128
DOCUMENTS = 400
TOKEN = "a-token-for-this-test"
AUTHORIZED = {"authorization": "Bearer " + TOKEN}

source = Path(__file__).with_name("large_grains.jan")
Path(source.name).write_text(source.read_text().replace("@index ", "").replace("@view", "//"))
run("janusc", "build", source.name, "-o", "plain")
run("janusc", "build", source, "-o", "indexed")


def await_edits(node, store, edits):
    query = f"SELECT count(*) FROM documents WHERE number < {DOCUMENTS} AND edits = {edits}"
    count = ["sqlite3", store, query]
    wait_until(lambda: attempt(*count).stdout == f"{DOCUMENTS}\n", f"all have {edits} edits")
    page = request(node.admin_url() + "/api/grains?type=large_grains.Document", None, AUTHORIZED)
    expect_equal(len(json.loads(page[1])["grains"]), 50)
    status = Path(f"/proc/{node.pid}/status").read_text()
    peak_mib = int(re.search(r"VmHWM:\s*(\d+)", status)[1]) // 1024
    print(f"{node.name}: {peak_mib} MiB")
    # The limit is soft, and the processes of a test run share two cores.
    expect(peak_mib < LIMIT_MIB * 1.25, f"{node.name} has used {peak_mib} MiB")


for name, options in ("alone", []), ("member", ["--cluster=documents"]):
    store = name + ".db"
    configure(store=store, memory_limit_mb=str(LIMIT_MIB), admin_token=TOKEN)
    run("./plain", input="fill\n")

    # All reminders are overdue at this start, and the new index must be filled.
    node = Node(name, "./indexed", "--admin", ANY_PORT, *options, reads_input=True,
                env={**shifted_clock("+2h"), "JANUS_NODE": name if options else None})
    await_edits(node, store, 1)
    node.send("burst")
    await_edits(node, store, 2)
    node.kill()
