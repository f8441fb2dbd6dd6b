"""With default settings, nothing is cut short, guessed, damaged or leaked."""

import gzip
import os
import socket
import sqlite3
import ssl
import threading
from contextlib import suppress
from pathlib import Path

from nodes import Node
from postgresql import Server
from processes import (
    Process,
    attempt,
    expect_equal,
    expect_output,
    run,
    shifted_clock,
    wait_until,
)

FIND_TABLE = "SELECT name FROM janus_types WHERE type = 'safe_defaults.Page'"
source = Path(__file__).with_suffix(".jan")
program = run("janusc", "run", "--no-run", source)
in_memory = [program, "--store=memory"]


def check_queries():
    expect_equal(run(*in_memory, "all"), "10050 10050\n10050")
    server = Server().create().start()
    for store in "memory", "views.db", server.url():
        expect_equal(run(program, "--store", store, "long"), "[2]")
    forget = "UPDATE {} SET indexed_fields = NULL, plain_fields = NULL"
    server.sql(forget.format(server.sql(FIND_TABLE)))
    expect_output("pages.link is not filled yet", *server.psql(), "-c", "SELECT link FROM pages",
                  code=1)

    def in_sqlite(statement):
        try:
            with sqlite3.connect("views.db") as database:
                return str(database.execute(statement).fetchall())
        except sqlite3.OperationalError as error:
            return str(error)

    # The damaged state keeps the backfill from finishing.
    table = in_sqlite(FIND_TABLE).split("'")[1]
    in_sqlite(forget.format(table) + ", checksum = checksum + 1")
    node = Process([program, "--store=views.db"], "filling.log")
    wait_until(lambda: "pages.link is not filled yet" in in_sqlite("SELECT link FROM pages"),
               "the view refuses the column")
    node.kill()
    in_sqlite(f"UPDATE {table} SET checksum = checksum - 1")
    node = Process([program, "--store=views.db"], "filled.log")
    plan = "EXPLAIN QUERY PLAN SELECT count(*) FROM pages WHERE link = 'a'"
    wait_until(lambda: "SEARCH" in in_sqlite(plan), "the view uses its index again")
    expect_equal(in_sqlite("SELECT count(DISTINCT link) FROM pages"), "[(2,)]")
    node.kill()


def check_old_clock():
    visit = [program, "--store=clock.db", "visit"]
    run(*visit)
    run(*visit, env=shifted_clock("-60d"))
    expect_equal(run(*visit), "3")


def check_expired_count():
    command = [program, "--store=expired.db"]
    run(*command, "long", env=shifted_clock("-60d"))
    expect_equal(run(*command, "count"), "0")


def check_text():
    for name, content in ("crlf", b'["ann"]\r\nx'), ("mark", b'\xef\xbb\xbf["ann"]\n'):
        Path(name).write_bytes(content)
        expect_equal(run(*in_memory, "read", name), 'true ["ann"]')
    for cause, content in (("UTF-16", "x".encode("utf-16")), ("gzip", gzip.compress(b"x")),
                           ("not UTF-8", b"Jos\xe9")):
        Path("other.jan").write_bytes(content)
        expect_output(cause, *in_memory, "read", "other.jan", code=1)
        if cause != "not UTF-8":
            expect_output(cause, "janusc", "check", "other.jan", code=1)
            expect_output(cause, "janusc", "state", "restore", "other.jan", "--store=a.db", code=2)
            expect_output(cause, program, "--config", "other.jan", code=2)
    text = 'func main() do println("""a\nb""") end\n'
    emitted = set()
    for ending in "\n", "\r\n":
        Path("lines.jan").write_bytes(text.replace("\n", ending).encode())
        emitted.add(run("janusc", "emit", "lines.jan"))
    expect_equal(len(emitted), 1)
    logged = attempt(*in_memory, "log", "eve\x1b[2K\n[INFO] admin").stderr
    expect_equal(logged, "[INFO] eve\\u001b[2K\\n[INFO] admin signed in\n")
    for part, path in ("a/../b", "uploads/b"), ("a/../../b", "refused"), ("/etc/b", "refused"):
        expect_equal(run(*in_memory, "join", part), path)


def check_cut_https_body():
    Path("trust").mkdir()
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=test", "-addext",
        "subjectAltName=IP:127.0.0.1", "-keyout", "key.pem", "-out", "trust/ca.pem")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain("trust/ca.pem", "key.pem")
    listener = socket.create_server(("127.0.0.1", 0))

    def serve():
        for is_whole in True, False:
            with context.wrap_socket(listener.accept()[0], server_side=True) as client:
                client.recv(4096)
                client.sendall(b"HTTP/1.1 200 OK\r\n\r\nann,bob")
                with suppress(OSError):
                    is_whole and client.unwrap()

    threading.Thread(target=serve, daemon=True).start()
    get = [*in_memory, "get", f"https://127.0.0.1:{listener.getsockname()[1]}/"]
    expect_equal(run(*get), "ann,bob")
    expect_output("before the end of its response", *get, code=1)


def check_other_user():
    """Only root can act as another user."""
    for options, is_admitted in ([], False), (["--insecure"], True):
        store = f"--store=users{len(options)}.db"
        node = Node(f"node{len(options)}", program, store, "--cluster=shop", *options)
        call = ["janusc", "call", "--connect", node.await_up(), "Page", "1", "Visit"]
        wait_until(lambda: attempt(*call).stdout == "1\n", "the node's own user is served")
        other = attempt("setpriv", "--reuid=65534", "--inh-caps=+dac_override",
                        "--ambient-caps=+dac_override", *call)
        expect_equal(("another user" not in other.stderr, other.stdout.strip() == "2"),
                     (is_admitted, is_admitted))
        node.kill()


check_queries()
check_old_clock()
check_expired_count()
check_text()
expect_equal(run(*in_memory, "times").split("\n"),
             ['["2026-03-01T08:00:00Z"]', "0", "true", "true", "true"])
expect_equal(run(*in_memory, "bytes"), "true true\ntrue [false, true]")
check_cut_https_body()
if os.geteuid() == 0:
    check_other_user()
