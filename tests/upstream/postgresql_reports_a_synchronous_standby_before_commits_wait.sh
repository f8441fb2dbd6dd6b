#!/usr/bin/env bash
# PostgreSQL 15 (Debian 12). After a reload a session shows the new `synchronous_standby_names`, but
# its commits wait for the standby only once the checkpointer has read the setting too. We expected
# that a session which shows the setting obeys it. On a busy machine the gap is long enough to fail
# a test; this script holds it open by pausing the checkpointer.
# Seen: the setting is "absent", a commit returns at once, and the next one waits after the pause.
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
sql() { timeout 20 "$bin/psql" -XqAt -h "$work" -U ann postgres -c "$1"; }
trap 'server stop -m immediate; rm -rf "$work"' EXIT

"${as_user[@]}" "$bin/initdb" --no-sync --no-locale -A trust -U ann data >/dev/null
server start -o "-h '' -k $work"
sql "CREATE TABLE notes (text text)"
checkpointer=$(sql "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'")
kill -STOP "$checkpointer"
sql "ALTER SYSTEM SET synchronous_standby_names = 'absent'"
sql "SELECT pg_reload_conf()" >/dev/null
until [[ $(sql "SHOW synchronous_standby_names") == absent ]]; do sleep 0.1; done
first=returned
sql "INSERT INTO notes VALUES ('early')" || first=waited
kill -CONT "$checkpointer"
sql CHECKPOINT
sql "INSERT INTO notes VALUES ('late')" 2>/dev/null &
sleep 3
waiting=$(sql "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
echo "$(sql 'SHOW server_version'): the first commit $first; $waiting waits after the pause"
[[ $first == returned && $waiting == 1 ]]
