#!/usr/bin/env bash
# postgresql.sh ACTION FOLDER: manages a PostgreSQL server for tests. The server listens only on a
# Unix socket: postgresql:///postgres?user=janus&host=FOLDER. The exit code is 77 if PostgreSQL is
# not installed.
#   start            creates the server if necessary, starts it, and waits until it responds
#   kill             sends SIGKILL to all of its processes
#   copy OTHER       creates a server in the folder OTHER with this server's current data
#   standby OTHER    creates such a copy, which replicates this server once it is started
#   sql STATEMENT    executes the statement
set -euo pipefail

bin=$(find /usr/lib/postgresql/*/bin -name initdb -printf '%h\n' 2>/dev/null | sort -V | tail -1) ||
    true
[[ -n "$bin" ]] || { echo "skipped: PostgreSQL is not installed (package postgresql)" && exit 77; }
folder=$2
harness=$(cd "$(dirname "$0")" && pwd)
cd /

# The server refuses to run as root.
unprivileged=()
((EUID != 0)) || unprivileged=(setpriv --reuid=nobody --regid=nogroup --clear-groups)
hand_over() { ((EUID != 0)) || chown nobody "$1"; } # FOLDER
as_user() { hand_over "$1" && "${unprivileged[@]}" "${@:2}"; } # FOLDER COMMAND...

case "$1" in
start)
    hand_over "$folder"
    [[ -d "$folder/data" ]] || bash "$harness/initdb.sh" "$folder/data" "${unprivileged[@]}" \
        "$bin/initdb" --no-sync --no-locale -E UTF8 -A trust -U janus >/dev/null
    as_user "$folder" "$bin/pg_ctl" start --silent -D "$folder/data" -l "$folder/log" \
        -o "-h '' -k $folder -c dynamic_shared_memory_type=mmap"
    ;;
kill)
    [[ -f "$folder/data/postmaster.pid" ]] || exit 0
    # The first process is stopped before its children are listed, so that it makes no new ones.
    first=$(head -1 "$folder/data/postmaster.pid")
    kill -STOP "$first"
    processes="$first $(pgrep -P "$first" | xargs)"
    # shellcheck disable=SC2086
    kill -KILL $processes
    while grep -qv Z <(ps -o stat= -p "$processes"); do :; done
    ipcrm -m "$(awk 'NR == 7 { print $2 }' "$folder/data/postmaster.pid")"
    rm -f "$folder/data/postmaster.pid" "$folder"/.s.PGSQL.*
    ;;
copy) as_user "$3" "$bin/pg_basebackup" --no-sync -c fast -h "$folder" -U janus -D "$3/data" ;;
standby)
    as_user "$3" "$bin/pg_basebackup" --no-sync -c fast -R -h "$folder" -U janus -D "$3/data"
    ;;
sql) "$bin/psql" -XqAt -h "$folder" -U janus postgres -c "$3" ;;
esac
