#!/usr/bin/env bash
# PostgreSQL 15 (Debian 12). `owner = ANY ('{}')` is true for no row, so the planner finds that it
# implies the condition of every partial index, and may walk one that has nothing to do with the
# query. We expected an empty array to make a statement cheap, or at least to leave its plan alone.
# Seen: with an empty array the plan reads the partial index, and with one element it does not.
# Fails if that changes. Installs the pinned packages into a temporary folder.
set -euo pipefail

version=15.20-0+deb12u1
work=$(mktemp -d)
cd "$work"
apt-get download "postgresql-15=$version" "postgresql-client-15=$version" >/dev/null 2>&1
for package in ./*.deb; do dpkg -x "$package" .; done
bin=$work/usr/lib/postgresql/15/bin
as_user=()
if ((EUID == 0)); then
    chown nobody "$work"
    as_user=(setpriv --reuid=nobody --regid=nogroup --clear-groups)
fi
server() { "${as_user[@]}" "$bin/pg_ctl" --silent -D data -l log "$@"; }
sql() { "$bin/psql" -XqAt -h "$work" -U ann postgres -c "$1"; }
trap 'server stop -m immediate; rm -rf "$work"' EXIT

"${as_user[@]}" "$bin/initdb" --no-sync --no-locale -A trust -U ann data >/dev/null
server start -o "-h '' -k $work -c enable_seqscan=off"
sql "CREATE TABLE notes AS SELECT id, id AS owner, id AS due FROM generate_series(1, 1000) id;
    CREATE INDEX overdue ON notes (due) WHERE due < 500"
empty=$(sql "EXPLAIN (COSTS OFF) SELECT * FROM notes WHERE owner = ANY ('{}')")
single=$(sql "EXPLAIN (COSTS OFF) SELECT * FROM notes WHERE owner = ANY ('{1}')")
printf '%s\n' "$(sql 'SHOW server_version')" "$empty" "$single"
[[ $empty == *overdue* && $single != *overdue* ]]
