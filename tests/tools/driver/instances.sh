#!/usr/bin/env bash
# Counts the inline functions in the object of a module, because they decide how long an edit takes
# to compile; see docs/internals/build.md.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache

# The module has a grain with columns and an exposed call, a query and SQL.
cp "$here/../../../examples/marketplace/products.jan" .
echo 'func main() do println("linked") end' >>products.jan
# Every function of the precompiled code must be found, although JWT and passwords are not linked.
LD_BIND_NOW=1 run run products.jan
expect_code 0
expect_output linked

# Only clang leaves out the precompiled code.
object=$(find cache -name module.o)
if grep -qa 'clang version' "$object"; then
    count=$(nm "$object" | grep -c ' W ')
    [ "$count" -le 600 ] || fail "the module has $count inline functions; it had fewer than 550"
fi
finish
