#!/usr/bin/env bash
# fmt 9.1.0 and 12.2.0 (conda-forge). The format "{:#}" of the double 1.0 is "1.0" with fmt 9, and
# "1." with fmt 12. We expected both to write "1.0". It matters where the text is a key, such as
# the `le` label of a Prometheus histogram: upgrading fmt starts a new series.
# Seen: "1.0 1.".
# Fails if that changes. Needs micromamba and g++, and installs both releases in a temporary folder.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat >print.cpp <<'TEXT'
#include <fmt/format.h>
int main() { fmt::print("{:#}", 1.0); }
TEXT

printed_by() { # VERSION
    micromamba create -y -q -p "$work/$1" --no-deps --override-channels -c conda-forge "fmt=$1" \
        >/dev/null
    g++ -std=c++20 -DFMT_HEADER_ONLY "-I$1/include" print.cpp -o print
    ./print
}
seen="$(printed_by 9.1.0) $(printed_by 12.2.0)"
echo "fmt 9.1.0 and 12.2.0 write: $seen"
[[ "$seen" == "1.0 1." ]]
