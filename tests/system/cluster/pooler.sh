#!/usr/bin/env bash
# Checks that a store finds its primary behind PgBouncer in session mode, whatever the pooler says
# at login, and that a pooler which switches connections is refused.
source "$(dirname "$0")/setting.sh"
PATH=$PATH:/usr/sbin
command -v pgbouncer >/dev/null || { echo "skipped: needs pgbouncer" && exit 77; }
at() { bash "$root/tests/harness/postgresql.sh" "$2" "$work/$1" "${@:3}"; }
trap 'kill_nodes; for name in a b; do at $name kill || true; done; rm -rf "$work"' EXIT
chmod a+x "$work"
mkdir a b
at a start
at a sql "ALTER SYSTEM SET fsync = off" # a standby would spend seconds on syncing its copy
at a standby "$work/b"
at b start

start_pooler() { # PORT SERVER
    cat >"$1.ini" <<TEXT
[databases]
keeps = host=$work/$2 dbname=postgres user=janus pool_mode=session
swaps = host=$work/$2 dbname=postgres user=janus pool_mode=transaction
both = host=$work/b,$work/a dbname=postgres user=janus pool_mode=session
[pgbouncer]
unix_socket_dir = $work/$2
listen_port = $1
auth_type = any
TEXT
    ((EUID != 0)) || echo "user = nobody" >>"$1.ini"
    start_node "pooler$1" pgbouncer "$1.ini"
    await has_said "pooler$1" "process up"
}
start_pooler 6432 a
start_pooler 6433 b
export JANUS_LISTEN=127.0.0.1:0
first="host=$work/a&port=6432"
two="postgresql:///keeps?host=$work/a,$work/b&port=6432,6433"

refused "use its session mode" shop --store "postgresql:///swaps?$first"
[[ $(at a sql "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'") == 0 ]] ||
    give_up "a lock was left on a connection that others get"

# A cluster works through the poolers, and `doctor` names the session of a person who holds a lock.
join_node a shop --serve --store "$two"
start_node person at a sql "BEGIN; LOCK janus_grains IN ROW SHARE MODE; SELECT pg_sleep(600)"
await prints "(user janus, application psql) holds a lock" janusc cluster doctor --store "$two"
end_node a TERM

# The remaining programs run without a cluster, which would wait for lost members after a failover.
unset JANUS_CLUSTER JANUS_LISTEN
writes() { # URL ITEM
    timeout 60 shop --store "$1" <<<"add ann $2" >said.log 2>&1 || give_up "cannot use $1"
    expect "$2" janusc state get main.Cart ann --store "$1"
}

# This pool hands out the standby at every second connection.
writes "postgresql:///both?$first" apples

# The first pooler still accepts logins, and the second one still announces a standby.
at a kill
at b sql "SELECT pg_promote()"
writes "$two" pears

# The first pooler now announces a primary, although its server has become a standby.
touch a/data/standby.signal
at a start
writes "$two" plums
