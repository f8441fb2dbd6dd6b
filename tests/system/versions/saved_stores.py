"""Writes a store with every kind of row, and takes such stores and their dumps apart."""

import json
import re
import zlib

from nodes import ANY_PORT, Node
from postgresql import find_programs
from processes import expect_equal, run, shifted_clock, wait_until

MEMBER = ["--cluster=bank", "--listen", ANY_PORT]
PAST = shifted_clock("-3y")  # so that the rows are in the past of every machine
HIDDEN = "@delays @layout @posts @reminders @replies @schedules @workflow".split()
KEPT_TEXT = b"<kept>"
WITHOUT_RECORDS = "@schema", "@entries"  # the types of the rows that have no record as their state


def fill(store, program):
    """Leaves the store as a member does that is killed with all kinds of pending work."""
    single = {**PAST, "JANUS_NODE": None}
    run(program, "first", "report", env=PAST)
    for steps in ["poison"], [], []:
        Node("poisoned", program, *steps, "wait", env=single).expect_exit(70)
    node = Node(f"{store.engine}-writer", program, *MEMBER, "closed", "parts", "remind", "second",
                "remains", "wait", env=PAST)
    node.await_log("^waiting")
    for text, *command in [
        ("poison", "quarantine", "ls"),
        ("refused", "dead", "ls"),
        ("too_small", "get", "bank.Loan", "0"),
        ("approval", "get", "bank.Loan", "2"),
        ("settlement", "get", "bank.Purchase"),
    ]:
        wait_until(lambda: text in run("janusc", "state", *command), f"the store has {text}")
    node.crash()


def sql_of(store):
    """Returns a script that creates the store again."""
    if store.server:
        text = run(find_programs() / "pg_dump", "--no-owner", store.server.url())
        # These lines are comments, or are unknown to some versions of PostgreSQL.
        return re.sub(r"(?m)^(--.*|\\(un)?restrict .*|SET \w+_timeout .*|)(\n|\Z)", "", text)
    with store.connect() as database:
        lines = [
            f"PRAGMA {name} = {database.execute(f'PRAGMA {name}').fetchone()[0]};"
            for name in ("page_size", "application_id", "user_version", "journal_mode")
        ]
        return "\n".join([*lines, *database.iterdump(), ""])


def schema_of(store):
    """Returns the script of `sql_of` without the rows."""
    rows = r"(?ms)^COPY .*?^\\\.$|^INSERT .*?\);$|^SELECT pg_catalog.setval[^\n]*"
    return re.sub(rows, "", sql_of(store))


def dump():
    """Returns the dump of the present store."""
    return run("janusc", "state", "dump") + "\n"


def tag_of(name):
    """Mirrors `field_tag`."""
    code = 2166136261
    for byte in name.encode():
        code = (code ^ byte) * 16777619 % 2**32
    return (code ^ code >> 29) & 0x1FFFFFFF


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def counted_field(tag, content):
    return varint(tag << 3 | 2) + varint(len(content)) + content


def fields_of(record):
    """Yields the tag, the bytes and the content of each field. Floats are not supported."""
    position = 0

    def read_varint():
        nonlocal position
        start = position
        while record[position] >= 128:
            position += 1
        position += 1
        return sum((byte & 127) << 7 * place for place, byte in enumerate(record[start:position]))

    while position < len(record):
        start, key = position, read_varint()
        number = 0 if key & 7 == 4 else read_varint()  # the kind 4 is null
        content = record[position:position + number] if key & 7 == 2 else b""
        position += len(content)
        yield key >> 3, record[start:position], content


def rows_of(text):
    """Returns the lines of a dump without the last, and with their keys and states as bytes."""
    rows = [json.loads(line) for line in text.splitlines()[:-1]]
    return [{**row, **{name: bytes.fromhex(row[name]) for name in ("key", "state")}}
            for row in rows]


def deterministic_parts(store):
    """Returns a set of all that does not depend on clocks, random numbers or scheduling.

    Hidden fields hold times, so only their tags count. frozen_formats_test.cpp has their bytes.
    """
    parts = set(schema_of(store).split(";\n"))
    parts = {part.strip() for part in parts}
    hidden = {tag_of(name): name for name in HIDDEN}
    for row in rows_of(dump()):
        if row["type"] == "@program":  # Its key is the name of the executable.
            continue
        name = f"{row['type']} {row['key'].hex()} of revision {row['revision']}"
        parts |= {name, row["type"], " ".join(row)}
        if row["type"] == "@schema":
            parts.add(row["state"].decode())
        elif row["type"] == "@entries":
            parts.add(f"{name}: {row['state'].hex()}")
        elif not row["type"].startswith("@"):
            for tag, field, _ in fields_of(row["state"]):
                if tag in hidden:
                    parts.add(hidden[tag])
                if tag == tag_of("@layout") or tag not in hidden:
                    parts.add(f"{name}: {field.hex()}")
    return parts


def with_newer_fields(text):
    """Returns the dump as a newer Janus might write it, with a field more in each of its records.

    The records inside of those are left to newer_fields_test.cpp.
    """
    newer = counted_field(tag_of("of a newer Janus"), KEPT_TEXT)
    records = {tag_of(name) for name in ("@posts", "@replies", "@workflow")} | {1}
    lines = []
    for row in rows_of(text):
        state = row["state"]
        if row["type"] == "@quarantine":
            state += newer
        elif row["type"] not in WITHOUT_RECORDS:
            state = b"".join(counted_field(tag, content + newer) if tag in records else field
                             for tag, field, content in fields_of(state))
        covered = row["type"].encode() + row["key"] + str(row["revision"]).encode() + state
        row.update(key=row["key"].hex(), state=state.hex(), checksum=zlib.crc32(covered) | 1 << 32)
        lines.append(row)
    lines.append(json.loads(text.splitlines()[-1]))
    expect_equal(lines[-1]["rows"], len(lines) - 1)
    return "".join(json.dumps({**line, "of a newer Janus": 1}) + "\n" for line in lines)


def kept_fields(text):
    """Returns the row and the tag of each field in a dump that has a field of a newer Janus."""
    return {(row["type"], row["key"], tag)
            for row in rows_of(text) if row["type"] not in WITHOUT_RECORDS
            for tag, field, _ in fields_of(row["state"]) if KEPT_TEXT in field}
