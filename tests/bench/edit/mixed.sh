#!/usr/bin/env bash
# mixed.sh FOLDER: writes a program of 20 modules. One has a `use cpp`, and all others import it.
set -euo pipefail

shop=$(<"$(dirname "$0")/modules/shop.jan")
mkdir -p "$1"
cd "$1"
echo 'inline long opening_hour() { return 9; }' >hours.hpp
printf '%s\n' 'use cpp "hours.hpp"' 'extern func hour() -> i64 = "::opening_hour"' >hours.jan
for name in shop_{1..18}; do
    printf '%s\n' 'import hours' "$shop" >"$name.jan"
done
printf '%s\n' 'import '{hours,shop_{1..18}} 'println(hour())' shop_{1..18}'.open_for_a_day()' \
    >main.jan
