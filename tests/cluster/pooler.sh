#!/usr/bin/env bash
# Checks that a store works behind PgBouncer in session mode, and that a pooler which switches
# connections is refused.
source "$(dirname "$0")/setting.sh"
PATH=$PATH:/usr/sbin
command -v pgbouncer >/dev/null || { echo "skipped: needs pgbouncer" && exit 77; }
server start
cat >pooler.ini <<TEXT
[databases]
keeps = host=$work dbname=postgres user=janus pool_mode=session
swaps = host=$work dbname=postgres user=janus pool_mode=transaction
[pgbouncer]
unix_socket_dir = $work
listen_port = 6432
auth_type = any
TEXT
((EUID != 0)) || echo "user = nobody" >>pooler.ini
start_node pooler pgbouncer pooler.ini
await has_said pooler "process up"
export JANUS_LISTEN=127.0.0.1:0

refused "use its session mode" shop --store "postgresql:///swaps?host=$work&port=6432"
[[ $(server sql "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'") == 0 ]] ||
    give_up "a lock was left on a connection that others get"
expect "a>" shop --store "postgresql:///keeps?host=$work&port=6432" --node a
