#!/usr/bin/env bash
# PostgreSQL 15 (Debian 12), with a synchronous standby that is out of reach. A commit waits, and
# nobody sees its row. Once its session is terminated everybody does, and reading waits for nothing.
# We expected that what can be read has reached the standby: a client that resolves a lost answer by
# reading its row back acknowledges a write which a failover loses.
# Seen: 0 rows while it waits, 1 afterwards.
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
server start -o "-h '' -k $work -c synchronous_standby_names=absent"
PGOPTIONS="-c synchronous_commit=local" sql "CREATE TABLE notes (text text)"
sql "INSERT INTO notes VALUES ('hello')" 2>/dev/null &
waiting="FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
until [[ $(sql "SELECT count(*) $waiting") == 1 ]]; do sleep 0.1; done
before=$(sql "SELECT count(*) FROM notes")
sql "SELECT pg_terminate_backend(pid, 10000) $waiting" >/dev/null
after=$(sql "SELECT count(*) FROM notes")
echo "$(sql 'SHOW server_version'): $before rows while it waits, $after afterwards"
[[ $before == 0 && $after == 1 ]]
