#!/usr/bin/env bash
# Fails PostgreSQL over twice, first to an up-to-date standby and then to one that lacks the last
# writes. No acknowledged write may be lost.
source "$(dirname "$0")/setting.sh"
at() { bash "$root/tests/harness/postgresql.sh" "$2" "$work/$1" "${@:3}"; }
trap 'kill_nodes; for name in a b c; do at $name kill || true; done; rm -rf "$work"' EXIT
chmod a+x "$work"
mkdir a b c
at a start
at a standby "$work/b"
at b start
at a sql "ALTER SYSTEM SET synchronous_standby_names = '*'"
at a sql "SELECT pg_reload_conf()"

export JANUS_STORE="postgresql:///postgres?user=janus&host=$work/a,$work/b,$work/c"
export JANUS_LISTEN=127.0.0.1:0
program=(janusc run --store "$JANUS_STORE" "$root/tests/system/cluster/failover.jan" --)
mkfifo lines
exec 3<>lines
with_lines() { exec "$@" <lines; }
join_node host "${program[@]}" --serve
join_node caller with_lines "${program[@]}"
round() { # NUMBER SUM
    echo >&3
    await has_said caller "round $1:"
    has_said caller "round $1: $2$" || give_up "a write is lost"
}

round 1 20
at a kill
at b sql "SELECT pg_promote()"
round 2 60
! grep "lost its last writes\|written back" ./*.log || give_up "nothing was lost"

at b standby "$work/c"
round 3 120
at b kill
at c start
at c sql "SELECT pg_promote()"
round 4 200
has_said host "states written back" || give_up "the log does not say it"
