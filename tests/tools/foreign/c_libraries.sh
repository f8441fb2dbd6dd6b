#!/usr/bin/env bash
# Calls sqlite3, zlib and a small library of our own without a wrapper.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

cp "$here/c_libraries.jan" "$here/nodes.c" .
cat >janus.toml <<'TEXT'
[project]
name = "c_libraries"
entry = "c_libraries.jan"
link = ["sqlite3", "z"]
sources = ["nodes.c"]
TEXT
expect_tests c_libraries.jan

finish
