#!/bin/sh
# Checks that the project of `janusc new --cmake` builds against a staging install, and that its
# counter is durable.
set -eu
. "$TEST_FOLDER/run_project.sh"

rm -rf "$WORK/new"
mkdir -p "$WORK/new"
cd "$WORK/new"
export PATH="$STAGING/bin:$PATH"
janusc new --cmake my-shop
cd my-shop
janusc check -Werror
configure_project . build -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON
"$CMAKE" --build build
expect "first run" "This is run number 1." "$(build/my-shop)"
expect "second run" "This is run number 2." "$(build/my-shop)"
