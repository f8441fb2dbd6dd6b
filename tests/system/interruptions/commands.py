"""usage: commands.py [--sample] files|sqlite|postgresql... [CASE...]

Interrupts every command that writes, at each of its writes and in each mode of interrupt.cpp. The
command must leave what it has found, its whole result, or a clear refusal. If it has exited with 0,
it must leave its whole result, and so must its repetition in any case.
"""

import re
import shutil
import ssl
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass
from pathlib import Path
from threading import Event
from typing import Callable

from nodes import ANY_PORT, Node, join
from processes import Failure, attempt, expect, expect_equal, run, wait_until

sys.path.insert(0, str(Path(__file__).parent))
from stores import (COUNT_CANDIDATES, ENGINES, KILLED, SHOP, STATE, UNFINISHED, grains_in,
                    interrupted, to_file)

IS_SAMPLE = "--sample" in sys.argv
PARTS = [word for word in sys.argv if word in ["files", *ENGINES]]
CHOSEN = [word for word in sys.argv[1:] if word not in ["--sample", *PARTS]]
CART = "shop.Cart"
CLUSTER = "janusc", "cluster"
AS_NODE = "--cluster", "shop", "--listen", ANY_PORT
REFUSED = "refused"  # what an observer sees of a store whose restore is unfinished

# A new command needs a case, or a place in one of these sets.
READERS = {
    *"check emit dump verify explain doctor api".split(),
    *(f"schema {action}" for action in ["show", "diff", "sql"]),
    *(f"state {action}" for action in "ls,get,verify,outbox ls,dead ls,quarantine ls".split(",")),
    *(f"cluster {action}" for action in "status nodes grains where events doctor".split()),
}
COVERED_ELSEWHERE = {
    # These write to the build cache, whose entries have checksums, or copy a file out of it in the
    # way of `compile`.
    *"run test build fetch lsp dap".split(),
    *(f"cache {action}" for action in ["show", "clear", "precompile"]),
    "call",  # The node writes; see tests/system/crash.
    "cluster move",  # This is another name of `migrate`.
}


@dataclass
class Case:
    name: str  # the command's name, and any remark after a colon
    command: tuple
    prepare: Callable
    observe: Callable
    settle: Callable = lambda: None
    modes: tuple = ("kill", "fail", "once")
    # Judges an observation after an interruption, given those before and after a whole run.
    is_safe: Callable = lambda seen, before, after: seen in (before, after)
    while_running: Callable = nullcontext
    is_untouched: Callable = lambda: False


def check_point(case, mode, number, before, after):
    case.prepare()
    with case.while_running():
        done, _ = interrupted(mode, number, *case.command)
    case.settle()
    ending = f"it has ended with {done.returncode} and printed {done.stderr!r}"
    expect(done.returncode in (0, KILLED) or 0 < done.returncode < 3 and done.stderr, ending)
    if done.returncode != 0 and case.is_untouched():
        return  # the repetition would be the run that `check` has made
    seen = case.observe()
    is_right = seen == after if done.returncode == 0 else case.is_safe(seen, before, after)
    expect(is_right, f"{ending}, and has left {seen!r}")
    with case.while_running():
        again = attempt(*case.command)
    expect(again.returncode == 0 or seen == after, f"the repetition has failed: {again.stderr}")
    case.settle()
    expect_equal(case.observe(), after)


def check(case):
    case.prepare()
    before = case.observe()
    case.prepare()
    with case.while_running():
        done, writes = interrupted("kill", 0, *case.command)
    case.settle()
    after = case.observe()
    expect(done.returncode == 0 and after != before, f"{case.name} has done nothing: {done.stderr}")
    points = [(mode, number + 1) for number in range(len(writes)) for mode in case.modes]
    if IS_SAMPLE:
        points = points[len(points) // 2 :: len(points) // 3 + 1]
    for mode, number in points:
        try:
            check_point(case, mode, number, before, after)
        except Failure as failure:
            place = f"{case.name}, `{mode}` at {number} ({writes[number - 1]})"
            raise Failure(f"{place}: {failure}") from None
    print(f"{case.name}: {len(points)} interruptions of {len(writes)} writes")


def prepare_folder(**files):
    def prepare():
        shutil.rmtree("out", ignore_errors=True)
        Path("out").mkdir()
        for name, text in files.items():
            Path("out", name + ".jan").write_text(text)

    return prepare


def read_folder():
    files = [path for path in Path("out").rglob("*") if path.is_file() and path.suffix != ".tmp"]
    return {str(path): path.read_bytes() for path in files}


def has_whole_files(seen, before, after):
    return all(seen.get(path) in (before.get(path), after[path]) for path in after)


def certificate_case(name, *options, renews=False):
    command = "janusc", "cert", "shop", "out/tls", *options
    holder = "out/tls/client" if options else "out/tls/node"
    former = {}

    def prepare():
        prepare_folder()()
        if renews:
            run(*command)
            former.update(read_folder())

    def observe():
        files = read_folder()
        expect(all(files[path] == former[path] for path in former if "/ca." in path), "a new CA")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        try:
            context.load_cert_chain(holder + ".pem", holder + ".key")
        except OSError:
            return REFUSED
        run("openssl", "verify", "-CAfile", "out/tls/ca.pem", holder + ".pem")
        return "old" if files[holder + ".pem"] == former.get(holder + ".pem") else "new"

    return Case(name, command, prepare, observe, is_safe=is_whole_or_refused)


def is_whole_or_refused(seen, before, after):
    return seen in (before, after, REFUSED)


def file_cases():
    untidy = "func   main()  do\n  println(1)\nend\n"
    sources = prepare_folder(first=untidy, second=untidy)
    for name, words, prepare in [
        ("new", ["out/shop"], prepare_folder()),
        ("fmt", ["out/first.jan", "out/second.jan"], sources),
        ("compile", ["out/first.jan", "--out-dir", "out/cpp"], sources),
        ("doc", ["out/first.jan", "-o", "out/doc"], sources),
    ]:
        yield Case(name, ("janusc", name, *words), prepare, read_folder, is_safe=has_whole_files)
    yield certificate_case("cert")
    yield certificate_case("cert: for a client", "--client")
    yield certificate_case("cert: renewal", renews=True)


def fill(store):
    """Saves the stores `filled`, `lacking`, `unindexed`, `dead_node` and `paused`, and a dump."""
    store.load("empty")
    run(SHOP, "put", 1, 3, 5)
    Path("shop.dump").write_text(run(*STATE, "dump") + "\n")
    shop = Node("shop", SHOP, env={"JANUS_NODE": None}, reads_input=True)
    shop.send("order", "count")
    wait_until(lambda: run(*STATE, "dead", "ls"), "a post is a dead letter")
    shop.await_log("^count: 3")
    shop.send("poison")
    while not run(*STATE, "quarantine", "ls"):
        if not shop.is_running():
            store.settle()
            shop = Node("shop", SHOP, env={"JANUS_NODE": None}, reads_input=True)
        wait_until(lambda: not shop.is_running() or shop.logged("is quarantined"), "it has ended")
    shop.kill()
    store.settle()
    run(SHOP, "put", 2, 2, 6)
    store.save("filled")
    for number in 2, 3:
        run(*STATE, "rm", CART, number)
    store.save("lacking")
    store.load("empty")
    run(*STATE, "restore", "shop.dump")
    store.save("unindexed")
    join("a", SHOP, *AS_NODE, reads_input=True).crash()
    store.save("dead_node")
    run(*CLUSTER, "pause-rebalancing")
    store.save("paused")


def read_grains():
    done = attempt(*STATE, "dump")
    if re.search("there is no store|it is empty", done.stderr):
        return None
    expect(done.returncode == 0 or UNFINISHED in done.stderr, done.stderr)
    return grains_in(done.stdout) if done.returncode == 0 else REFUSED


def read_posts():
    return run(*STATE, "outbox", "ls"), run(*STATE, "dead", "ls")


def read_posts_without_numbers():
    """A post that is sent again takes its number from the clock."""
    return [re.sub(r"\d+:", "", text) for text in read_posts()]


def read_quarantine():
    return run(*STATE, "quarantine", "ls")


def read_cluster():
    return run(*CLUSTER, "status")


def read_dump():
    """Returns the dump if a restore accepts it."""
    shutil.rmtree("copy", ignore_errors=True)
    Path("copy").mkdir()
    done = attempt(*STATE, "restore", "out/dump", "--store", "copy/copy.db")
    expect(done.returncode == 0 or re.search("cut off|cannot read", done.stderr), done.stderr)
    return Path("out/dump").read_text() if done.returncode == 0 else REFUSED


def offline_cases(store, post=0, dead_letter=0, entry=0):
    def case(name, words, saved, observe, **options):
        command = "janusc", *name.partition(":")[0].split(), *words
        return Case(name, command, lambda: store.load(saved), observe, settle,
                    is_untouched=lambda: store.is_untouched(), **options)

    def settle():
        store.settle()

    for remark, saved in ("a new store", "empty"), ("a used store", "lacking"):
        name = "state restore: " + remark
        yield case(name, ["shop.dump"], saved, read_grains, is_safe=is_whole_or_refused)
    yield case("state restore: one grain", ["shop.dump", CART, 2], "filled", read_grains)
    yield case("state set", [CART, 2, "items", 8], "filled", read_grains)
    yield case("state rm", [CART, 2], "filled", read_grains)
    yield case("state rm: with posts", [CART, 1], "filled", read_grains)
    for action in "return", "drop":
        yield case("state outbox " + action, [CART, 1, post], "filled", read_posts)
    for action in "retry", "drop":
        words = CART, 1, dead_letter
        yield case("state dead " + action, words, "filled", read_posts_without_numbers)
    for action in "release", "drop":
        yield case("state quarantine " + action, [entry], "filled", read_quarantine)
    yield case("cluster evict", ["a"], "dead_node", read_cluster)
    yield case("cluster reset", [], "dead_node", read_cluster)
    yield case("cluster pause-rebalancing", [], "dead_node", read_cluster)
    yield case("cluster resume-rebalancing", [], "paused", read_cluster)

    def prepare_dump():
        store.load("filled")
        prepare_folder()()

    yield Case("state dump", to_file("out/dump", *STATE, "dump"), prepare_dump, read_dump)


def program_cases(store):
    """A program waits until a full disk has space again, so only the other modes end it."""

    def observe():
        return run(SHOP, "sum", 1, 4), run(SHOP, "count")

    for name, saved in ("the first start", "empty"), ("a backfill", "unindexed"):
        command = SHOP, "put", 4, 4, 1
        yield Case(name, command, lambda saved=saved: store.load(saved), observe, store.settle,
                   modes=("kill", "once"))


def purge_case(store):
    """The purge folds a change log and deletes a row. The program ends when the test sees that."""

    def prepare():
        if not saved:
            store.load("unindexed")
            run(SHOP, "count")
            run(SHOP, "--purge-after", "4s", "litter")
            store.save("littered")
            saved.append("littered")
        store.load("littered")

    def observe():
        return read_grains(), store.count_carts(COUNT_CANDIDATES)

    def report_end(has_ended):
        while store.count_carts(COUNT_CANDIDATES) and not has_ended.wait(0.05):
            pass
        Path("purged").touch()

    @contextmanager
    def watching():
        Path("purged").unlink(missing_ok=True)
        has_ended = Event()
        with ThreadPoolExecutor() as threads:
            watch = threads.submit(report_end, has_ended)
            try:
                yield
            finally:
                has_ended.set()
        watch.result()

    saved = []
    command = SHOP, "--purge-after", "1s", "await", "purged"
    return Case("the purge", command, prepare, observe, store.settle, modes=("kill", "once"),
                is_safe=lambda seen, before, _: seen[0] == before[0], while_running=watching)


def online_cases(store):
    nodes = {}

    def start_nodes():
        if not nodes:
            store.load("unindexed")
        for name in "ab":
            if name not in nodes or not nodes[name].is_running():
                nodes[name] = join(name, SHOP, *AS_NODE, reads_input=True)

    def move_back():
        start_nodes()
        run(*CLUSTER, "migrate", CART, 1, "a")

    def find_grain():
        return run(*CLUSTER, "where", CART, 1), read_grains()

    def find_node():
        if re.search(r"^b +(?!active)\w", run(*CLUSTER, "nodes"), re.MULTILINE):
            nodes["b"].expect_exit()
        is_listed = bool(re.search("^b ", run(*CLUSTER, "nodes"), re.MULTILINE))
        if not is_listed:
            nodes["b"].expect_exit()
        return is_listed, read_grains()

    yield Case("cluster migrate", (*CLUSTER, "migrate", CART, 1, "b"), move_back, find_grain)
    yield Case("cluster drain", (*CLUSTER, "drain", "b"), start_nodes, find_node)
    for node in nodes.values():
        node.kill()


def list_commands():
    """Returns the commands and their actions, as the help of janusc names them."""
    names = set()
    for command in re.findall(r"^  (\w\S*) ", run("janusc", "--help"), re.MULTILINE):
        text = run("janusc", command, "--help")
        actions = re.search(r"ACTION\W*\{(.*?)\}", text)
        for action in actions[1].split(",") if actions else []:
            inner = "|".join(re.findall(rf"^  {action} ([a-z|]+) ", text, re.MULTILINE))
            names |= {f"{command} {action} {word}".strip() for word in inner.split("|")}
        if not actions:
            names.add(command)
    return names


def check_all(cases):
    for case in cases:
        if not CHOSEN or case.name in CHOSEN:
            check(case)


all_cases = [*file_cases(), *offline_cases(None), *online_cases(None)]
writers = {case.name.partition(":")[0] for case in all_cases}
expect_equal(list_commands() ^ (writers | READERS | COVERED_ELSEWHERE), set())
for part in PARTS:
    if part == "files":
        check_all(file_cases())
        continue
    engine = ENGINES[part]()
    fill(engine)
    engine.load("filled")
    listings = *read_posts(), read_quarantine()
    check_all(offline_cases(engine, *(text.partition(":")[0].split()[-1] for text in listings)))
    check_all([*program_cases(engine), purge_case(engine)])
    if CHOSEN or not IS_SAMPLE:  # these wait for heartbeats
        check_all(online_cases(engine))
