#!/usr/bin/env python3
"""Checks that small I/O is buffered, and that buffering neither loses nor reorders anything.

Usage: buffered_io.py JANUSC
"""

import os
import resource
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

COUNT = 20_000
LINES = "".join(f"line {i}\n" for i in range(COUNT))
PROGRAM = Path(__file__).resolve().with_suffix(".jan")


def command(*words):
    return ["./program", "--workers", "1", *words]


def run(*words, code=0, **options):
    options = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE} | options
    done = subprocess.run(command(*words), text=True, timeout=300, **options)
    assert done.returncode == code, (words, done.returncode, done.stderr)
    return done


def start(*words, **options):
    options = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE} | options
    return subprocess.Popen(command(*words), text=True, **options)


def few_waits(*words, **options):
    """The program prints how often another task has run between the rounds of its loop."""
    waits = int(run("waits", *words, **options).stdout)
    assert waits < COUNT / 4, (words, waits)


def test_no_change_of_threads():
    few_waits("write")
    assert Path("out").read_text() == LINES
    few_waits("read_line")
    few_waits("stdin", input=LINES)
    if not sanitized:
        few_waits("sql")


def test_standard_input():
    long = "x" * 200_000
    assert run("echo", input=f"\ufeffa\r\n\n{long}\nlast").stdout == f"[a]\n[]\n[{long}]\n[last]\n"


def test_standard_output_shares_system_calls():
    ours, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
    with start("print", "end", stdout=theirs):
        theirs.close()
        writes = list(iter(lambda: ours.recv(1 << 20), b""))
    assert b"".join(writes).decode() == LINES
    assert len(writes) < COUNT / 4, len(writes)


def test_standard_output_is_whole_and_in_order():
    assert run("print", "exit").stdout == LINES
    assert run("print", "panic", code=1).stdout == LINES
    assert run("print", "error", stderr=subprocess.STDOUT).stdout == LINES + "error\nlast\n"
    with open("merged", "a") as merged:
        run("print", "child", stdout=merged)
    assert Path("merged").read_text() == LINES + "child\n"


def test_output_arrives_while_the_program_waits_or_computes():
    for how in "prompt", "sleep", "spin":
        with start("print", how, stderr=subprocess.DEVNULL) as program:
            assert program.stdout.read(len(LINES) + 2) == LINES + "? "
            program.kill()


def test_unclosed_file_is_whole():
    for how, code in ("end", 0), ("exit", 0), ("panic", 1), ("read", 0), ("child", 0):
        run("write", how, code=code)
        assert Path("out").read_text() == LINES, how
    run("write", "rename")
    assert Path("renamed").read_text() == LINES
    with start("write", "sleep") as program:
        while not Path("sleep").exists() or Path("sleep").read_text() != LINES:
            assert program.poll() is None
        program.kill()


def test_two_handles_keep_their_order():
    run("two_handles")
    assert Path("both").read_text() == LINES


def test_late_error_is_reported():
    def limit():
        resource.setrlimit(resource.RLIMIT_FSIZE, (100, 100))

    assert run("full", "close", preexec_fn=limit).stdout == "true\n"
    assert "cannot write File" in run("full", "using", code=1, preexec_fn=limit).stderr
    for ending in "drop", "exit":
        assert "text is lost" in run("full", ending, code=1, preexec_fn=limit).stderr


def test_stream_shares_chunks_and_flushes_at_a_wait():
    with start("serve") as program:
        with socket.create_connection(("127.0.0.1", int(program.stdout.readline()))) as client:
            client.sendall(b"GET / HTTP/1.1\r\nHost: x\r\n\r\n")
            response = client.makefile("rb")
            while response.readline() != b"\r\n":
                pass
            chunks, size = [], 0
            while size < len(LINES):  # the producer now waits for a line of standard input
                chunks.append(response.read(int(response.readline(), 16) + 2)[:-2])
                size += len(chunks[-1])
            assert b"".join(chunks).decode() == LINES
            assert len(chunks) < COUNT / 4, len(chunks)
            print("go", file=program.stdin, flush=True)
            assert response.read(14) == b"4\r\nlast\r\n0\r\n\r\n"
        program.kill()


def test_uploads_arrive_whole():
    assert run("upload").stdout == "true true\n"


def test_long_statement_leaves_the_worker():
    assert run("long_statement").stdout == "Some(1)\n"


with tempfile.TemporaryDirectory() as folder:
    janusc = Path(sys.argv[1]).resolve()
    sanitized = "fsanitize" in next(janusc.parents[1].glob("lib*/janus/toolchain.txt")).read_text()
    os.chdir(folder)
    subprocess.run([janusc, "build", "-o", "program", PROGRAM], check=True)
    for name, test in list(globals().items()):
        if name.startswith("test_"):
            test()
            print("ok", name, flush=True)
