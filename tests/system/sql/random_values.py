"""Compares `std.sql` with psql and sqlite3 on random values of every type.

For each type, the other program fills the table `given` from literals, and counts the smaller and
the equal values of each row. The test "values" of databases.jan reads those rows, repeats the
counts with parameters, and writes the values into `copied`. The other program compares the tables.
"""

import base64
import json
import math
import struct
from datetime import datetime, timedelta, timezone
from pathlib import Path

from processes import expect_equal, run

EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
PIECES = ["a", "B", " ", "'", '"', "\\", ",", "{", "}", "NULL", "é", "\U0001f600", "\\x41", "$1"]


def quoted(text):
    return "'" + text.replace("'", "''") + "'"


def compact(value):
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


class Values:
    """Each method returns a random value as JSON for Janus, and as a literal for the engine."""

    def __init__(self, random, is_postgresql):
        self.random = random
        self.is_postgresql = is_postgresql

    def boolean(self):
        value = self.random.random() < 0.5
        return value, str(value)

    def integer(self):
        value = self.random.getrandbits(self.random.choice([3, 31, 32, 63]))
        value = self.random.choice([value, -value - 1])
        return value, str(value)

    def unsigned(self):
        value = self.random.getrandbits(self.random.choice([3, 63 + self.is_postgresql]))
        return value, str(value)

    def double(self, form="d"):
        (value,) = struct.unpack(form, self.random.randbytes(struct.calcsize(form)))
        if not math.isfinite(value) or self.random.random() < 0.2:
            value = float(self.random.randrange(-3, 4))
        fraction, exponent = math.frexp(value)
        exact = f"ieee754({int(fraction * 2**53)}, {exponent - 53})" if value else "0.0"
        return value, quoted(repr(value)) if self.is_postgresql else exact

    def single(self):
        return self.double("f")

    def text(self):
        value = "".join(self.random.choices(PIECES, k=self.random.randrange(4)))
        return value, quoted(value)

    def binary(self):
        value = bytes(self.random.choices(b"\0\\'x0\xff", k=self.random.randrange(4)))
        literal = f"'\\x{value.hex()}'" if self.is_postgresql else f"x'{value.hex()}'"
        return base64.b64encode(value).decode(), literal

    def tier(self):
        value = self.random.choice(["basic", "gold"])
        return value, quoted(value)

    def time(self):
        """Many times fall on one day, where the form of a text would decide their order."""
        unit = self.random.choice([10**6, 1000, 1 if self.is_postgresql else 1000])
        start, length = self.random.choice([(1772323200, 86400), (-5 * 10**10, 3 * 10**11)])
        micros = start * 10**6 + self.random.randrange(0, length * 10**6, unit)
        moment = EPOCH + timedelta(microseconds=micros)
        if self.is_postgresql:
            zone = timezone(timedelta(minutes=self.random.choice([0, 0, 330, -480])))
            text = moment.astimezone(zone).isoformat(self.random.choice("T "))
            text = text.replace("+00:00", self.random.choice(["Z", "+00:00"]))
        else:
            decimals = "milliseconds" if moment.microsecond else "seconds"
            text = moment.replace(tzinfo=None).isoformat(" ", decimals)
        return f"{'-' * (micros < 0)}{abs(micros) // 1000}.{abs(micros) % 1000:03}", quoted(text)

    def document(self):
        value = self.random.choice([
            self.text()[0], self.integer()[0], [self.boolean()[0], None],
            {"a": self.text()[0], "b": {"c": []}},
        ])
        return value, quoted(compact(value))

    def list_of(self, element):
        choices = [element(), element(), (None, "NULL")]
        parts = self.random.choices(choices, k=self.random.randrange(4))
        values = [value for value, _ in parts]
        array = f"ARRAY[{', '.join(literal for _, literal in parts)}]"
        return values, array if self.is_postgresql else quoted(compact(values))


def types_of(values):
    """Maps each name to its type in PostgreSQL, its type in SQLite, and its generator."""
    types = {
        "bool": ("boolean", "boolean", values.boolean),
        "i64": ("bigint", "integer", values.integer),
        "u64": ("numeric", "integer", values.unsigned),
        "f64": ("float8", "real", values.double),
        "f32": ("real", "real", values.single),
        "string": ("text", "text", values.text),
        "bytes": ("bytea", "blob", values.binary),
        "tier": ("public.tier", "text", values.tier),
        "time": ("timestamptz", "datetime", values.time),
        "json": ("jsonb", "text", values.document),
    }
    # In SQLite a list is one text, whose times and floats have no single form.
    for name in ["i64", "string", "tier"] + ["f64", "bytes", "time"] * values.is_postgresql:
        column, _, element = types[name]
        types[f"{name}_list"] = column + "[]", "text", lambda one=element: values.list_of(one)
    return types


def compare(random, count, run_janus, server=None):
    """Uses sqlite3 unless there is a `server`. `run_janus` gets an address with the word TYPE."""
    types = types_of(Values(random, server is not None))
    filling, checking = [], []
    for name, (postgresql_type, sqlite_type, make) in types.items():
        column = postgresql_type if server else sqlite_type
        rows = [make() for _ in range(count)] + [(None, "NULL")]
        Path(f"of_{name}.json").write_text(json.dumps([value for value, _ in rows]))
        literals = [f"CAST({literal} AS {column})" if server else literal for _, literal in rows]
        meaning = "julianday({})" if name == "time" and not server else "{}"
        entering = f"SET search_path = of_{name};" if server else f".open of_{name}"
        filling += [f"CREATE SCHEMA of_{name};"] * bool(server) + [entering, "BEGIN;"]
        filling.append(f"CREATE TABLE given (id int, value {column}, below int, equal int);")
        filling.append(f"CREATE TABLE copied (id int, value {column});")
        for number, literal in enumerate(literals):
            filling.append(f"INSERT INTO given VALUES ({number}, {literal}, 0, 0);")
        for number, literal in enumerate(literals):
            counting = "SELECT count(*) FROM given WHERE " + meaning.format("value")
            filling.append(
                f"UPDATE given SET below = ({counting} < {meaning.format(literal)}),"
                f" equal = ({counting} = {meaning.format(literal)}) WHERE id = {number};"
            )
        filling.append("COMMIT;")
        same = f"{meaning.format('a.value')} IS NOT DISTINCT FROM {meaning.format('b.value')}"
        joined = f"given a JOIN copied b ON a.id = b.id AND {same}"
        checking += [entering, f"SELECT '{name}', count(*) FROM {joined};"]

    other = server.psql() if server else ["sqlite3", "-bail"]
    enums = ["CREATE TYPE tier AS ENUM ('gold', 'basic');"] * bool(server)
    run(*other, input="\n".join(enums + filling))
    run_janus(server.url() + "&options=-csearch_path%3DTYPE" if server else "./TYPE")
    found = run(*other, input="\n".join(checking))
    expect_equal(found.split(), [f"{name}|{count + 1}" for name in types])
