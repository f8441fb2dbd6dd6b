#!/usr/bin/env bash
# PostgreSQL 17.10 (conda-forge). pg_createsubscriber turns a standby into a logical replica, and
# stops its recovery with a `recovery_target_lsn`. We expected it to remove that setting afterwards.
# The setting stays, so it alone does not show that an operator has restored a backup. The new
# server is also on a higher timeline, so a move without any loss looks like a failover.
# Seen: the target is still set, its action is `promote`, and the timeline is 2.
# Fails if that changes. Needs micromamba, and installs the release in a temporary folder.
set -euo pipefail

work=$(mktemp -d)
cd "$work"
micromamba create -y -q -p "$work/pg" --override-channels -c conda-forge postgresql=17.10 >/dev/null
as_user=()
if ((EUID == 0)); then
    chown nobody "$work"
    as_user=(setpriv --reuid=nobody --regid=nogroup --clear-groups)
fi
pg() { "${as_user[@]}" "$work/pg/bin/$1" "${@:2}"; }
start() { pg pg_ctl start --silent -D "$1" -l "$1.log" -o "-h '' -k $work -p $2"; }
stop() { pg pg_ctl stop --silent -D "$1" || true; }
trap 'stop old; stop new; rm -rf "$work"' EXIT

pg initdb --no-sync --no-locale -A trust -U ann -c wal_level=logical old >/dev/null
start old 5432
pg pg_basebackup -h "$work" -U ann --write-recovery-conf --checkpoint=fast -D new
pg pg_createsubscriber -D new -P "host=$work user=ann" -d postgres -U ann \
    -p 5433 -s "$work" >/dev/null
start new 5433
seen=$(pg psql -XqAt -h "$work" -p 5433 -U ann postgres -c "
    SELECT current_setting('recovery_target_lsn') <> '', current_setting('recovery_target_action'),
        substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)::int")
echo "$(pg postgres --version): has a target|action|timeline = $seen"
[[ $seen == "t|promote|2" ]]
