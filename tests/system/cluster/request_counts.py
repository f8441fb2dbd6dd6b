"""Bounds what a request to an inactive grain costs PostgreSQL on three nodes.

The program is that of `./dev bench application go`. Its CPU times vary, but these counts repeat.
"""

import itertools
import signal

from nodes import ANY_PORT, ROOT, configure, fetch, join
from processes import Process, expect, expect_equal, run
from store_counts import CountingServer, Counts

PROGRAM = "janusc", "run", ROOT / "tests/bench/application/transfers.jan"
REQUESTS = 30
WARM_UP = 6
ATTEMPTS = 5
OTHER_GRAINS = 1500
# The strictest bounds come last, so that work which follows a response would break them too.
BOUNDS = {
    "transfer": Counts(commits=1.2, statements=3.5, rows=2.2, log_bytes=600),
    "write": Counts(commits=1.1, statements=2.3, rows=1.1, log_bytes=260),
    "read": Counts(commits=0.1, statements=1.3, rows=0.1, log_bytes=26),
}


def url_of(node):
    return node.await_log(r"listening on (\S+)")


def send(operation):
    accounts = [next(cold) for _ in range(2 if operation == "transfer" else 1)]
    response = fetch("/".join([next(urls), operation, *accounts]))
    expect_equal(response, "1" if operation == "read" else "ok")


server = CountingServer()
configure(store=server.url())
numbers = [str(10_000_000 + number) for number in range(4 * (WARM_UP + ATTEMPTS * REQUESTS))]
former = Process(PROGRAM, "former.log")
fetch(url_of(former) + "/fill", " ".join(numbers))
former.signal(signal.SIGTERM)
former.expect_exit()

configure(cluster="bank", listen=ANY_PORT)
nodes = [join(name, *PROGRAM) for name in "abc"]
run("janusc", "cluster", "pause-rebalancing")  # a migration would count as the work of a request
cold, urls = iter(numbers), itertools.cycle(map(url_of, nodes))
# A node keeps a new grain while it has at most a tenth more than the others, so each needs many.
for first in range(0, OTHER_GRAINS, 10):
    fetch(next(urls) + "/fill", " ".join(f"other{first + offset}" for offset in range(10)))
for operation in list(BOUNDS) * WARM_UP:
    send(operation)

excesses = []
for operation, bounds in BOUNDS.items():
    # A node now and then passes a grain to another, which claims it first and so costs more.
    for _ in range(ATTEMPTS):
        with server.count() as span:
            for _ in range(REQUESTS):
                send(operation)
        counts = Counts(*(round(total / REQUESTS, 2) for total in span.counts))
        print(f"a cold {operation}: {counts}")
        expect(counts.statements >= 1, "the log of the server shows too few statements")
        expect(counts.rows >= int(bounds.rows), "the write-ahead log shows too few rows")
        if all(count <= bound for count, bound in zip(counts, bounds)):
            break
    else:
        excesses.append(f"a cold {operation} exceeds {bounds}:\n{span.listing[:2000]}")
expect(not excesses, "\n".join(excesses))
