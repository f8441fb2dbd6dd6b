"""Makes the inputs for the workloads of the library, and runs those beside their peers."""

import base64
import contextlib
import functools
import http.client
import json
import os
import random
import re
import sqlite3
import string
import time
from collections.abc import Callable
from pathlib import Path

from processes import expect, run
from programs import Bench, Command, Result, janus, peer, take_result, timed
from servers import Service, cpu_seconds

PEERS = "Go", "Node", "C++"


def words(count: int, letters: str = string.ascii_lowercase) -> list[str]:
    """Returns words of which each occurs four times on average."""
    chance = random.Random(count)
    known = ["".join(chance.choices(letters, k=chance.randint(3, 12))) for _ in range(count // 4)]
    return chance.choices(known, k=count)


def numbers(count: int) -> list[int]:
    return random.Random(count).choices(range(10 * count), k=count)


def order(number: int) -> dict[str, object]:
    items = [{"sku": f"sku-{n}", "quantity": n + 1, "cents": number % 999} for n in range(3)]
    return {"id": number, "customer": f"customer {number}", "paid": number % 3 > 0, "items": items}


def prose(count: int) -> str:
    return " ".join(words(count, string.ascii_lowercase + "äöéж"))


def lines_of(make: Callable[[int], str]) -> Callable[[int], str]:
    return lambda count: "".join(make(n) + "\n" for n in numbers(count))


INPUTS: dict[str, Callable[[int], str]] = {
    "words": lambda count: "\n".join(words(count)) + "\n",
    "numbers": lines_of(str),
    "prose": prose,
    "base64": lambda count: base64.b64encode(prose(count).encode()).decode(),
    "hex": lambda count: prose(count).encode().hex(),
    "orders": lambda count: json.dumps(list(map(order, range(count))), separators=(",", ":")),
    "urls": lines_of(lambda n: f"https://shop.example/item_{n}?page={n % 97}&sort=price"),
    "dates": lines_of(lambda n: time.strftime("%FT%T.250Z", time.gmtime(1.7e9 + 61 * n))),
}

# The input and its small size for each workload, or else for its family. The unit is a word, a
# line or an order.
WORKLOAD_INPUTS = {
    ("words", 4000): "strings.append strings.append_interpolation collections.sort_strings"
    " collections.count_words uuid files stdio logging http_server.stream",
    ("words", 400): "digests.hmac tokens sql",
    ("words", 40): "files.small_files",
    ("numbers", 4000): "strings.interpolate strings.format_float strings.parse_int collections"
    " iterators dates tasks",
    ("numbers", 400): "cron",
    ("prose", 40_000): "strings encodings digests files.read http_client http_server",
    ("base64", 40_000): "encodings.base64_decode",
    ("hex", 40_000): "encodings.hex_decode",
    ("orders", 800): "json_value typed_json",
    ("orders", 30): "http_server.json",
    ("orders", 1): "http_server.small http_client.get",
    ("urls", 1000): "urls regex",
    ("dates", 4000): "dates.parse",
}

SERVER_PATHS = {
    "http_server.small": "/json",
    "http_server.json": "/json",
    "http_server.stream": "/stream",
    "http_server.file": "/files/{}",
    "http_server.upload": "/upload",
}


def input_of(name: str) -> tuple[str, int]:
    inputs = {each: key for key, names in WORKLOAD_INPUTS.items() for each in names.split()}
    return inputs.get(name) or inputs[name.partition(".")[0]]


@functools.cache
def input_file(kind: str, size: int) -> str:
    Path(f"{kind}_{size}.txt").write_text(INPUTS[kind](size))
    return f"{kind}_{size}.txt"


def create_words_table(file: str) -> None:
    for old in Path().glob("plain.db*"):
        old.unlink()
    with contextlib.closing(sqlite3.connect("plain.db")) as database, database:
        database.execute("PRAGMA journal_mode = WAL")
        database.execute("CREATE TABLE words (id INTEGER PRIMARY KEY, word TEXT)")
        rows = enumerate(Path(file).read_text().split())
        database.executemany("INSERT INTO words VALUES (?, ?)", rows)


def measure_server(program: Command, path: str, file: str, millis: int) -> Result:
    """Returns the server's CPU time for one of the requests that a connection sends in turn."""
    body = Path(file).read_bytes() if path == "/upload" else None

    def request() -> bytes:
        connection.request("POST" if body else "GET", path, body)
        response = connection.getresponse()
        expect(response.status == 200, f"{path} has the status {response.status}")
        return response.read()

    with Service(None, [*program, "serve", file]) as server:
        connection = http.client.HTTPConnection("127.0.0.1", server.ports[0])
        checksum, count, used = request().decode(), 0, 0.0
        begun = cpu_seconds(server.nodes[0].pid)
        while used < 2 * millis / 1000:
            request()
            count, used = count + 1, cpu_seconds(server.nodes[0].pid) - begun
        connection.close()
    return Result(used / count, checksum)


def measure(program: Command, name: str, file: str, millis: int) -> Result:
    if name in SERVER_PATHS:
        return measure_server(program, SERVER_PATHS[name].format(file), file, millis)
    if name.startswith("sql."):
        create_words_table(file)
    with contextlib.ExitStack() as servers:
        if name.startswith("http_client."):
            server = Service(None, [*peer("Go"), "serve", file])
            os.environ["SERVER"] = servers.enter_context(server).url
        printed = timed([*program, name, file, millis], source=file).checksum
    if name.startswith("logging."):
        printed = "".join(re.findall(r"\[INFO].*\n", Path("errors").read_text()))
    result = take_result(name)
    return Result(result.seconds, result.checksum + printed)


def compare_library(bench: Bench) -> None:
    workloads = {side: run(*peer(side)).split() for side in PEERS}
    workloads["Go"] += SERVER_PATHS
    for name in sorted(filter(bench.is_selected, set().union(*workloads.values()))):
        programs: dict[str, Command] = {"Janus": [janus(bench.build, "library")]}
        programs |= {side: peer(side) for side in PEERS if name in workloads[side]}
        kind, small = input_of(name)
        for size in small, 10 * small:
            file = input_file(kind, size)
            sides = {side: measure(one, name, file, bench.millis) for side, one in programs.items()}
            bench.record(name, size, sides)
