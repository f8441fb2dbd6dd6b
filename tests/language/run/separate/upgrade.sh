#!/usr/bin/env bash
# upgrade.sh OLD NEW: a library's generic grain does not read its type argument as another type.
set -eu
here=$(dirname "$0")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
"$1" "--store=$work/shop.db"
bash "$here/../../../harness/run_program.sh" --program "$2" "--store=$work/shop.db" \
    "$here/new/shop.jan"
