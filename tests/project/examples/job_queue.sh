#!/usr/bin/env bash
# job_queue.sh PROGRAM: checks that every accepted job is done, although workers crash and the
# process is killed.
set -euo pipefail

work=$(mktemp -d)
trap 'kill -9 "$process"; rm -rf "$work"' EXIT

start() {
    exec {stream}< <(exec "$1" --store "$work/jobs.db" --log-level off)
    process=$!
    read -r -u "$stream" url
}

call() { # METHOD PATH BODY
    exec 3<>"/dev/tcp/127.0.0.1/${url##*:}"
    printf '%s %s HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s' "$1" "$2" "${#3}" "$3" >&3
    tail -1 <&3
}

start "$1"
for id in {1..60}; do
    [[ $(call POST /jobs "job $id $( ((id % 10)) && echo works || echo boom)") == "$id" ]]
    if ((id % 20 == 0)); then
        kill -9 "$process"
        wait "$process" || true
        start "$1"
    fi
done
until [[ $(call GET /unfinished "") == 0 ]]; do kill -0 "$process"; done
for id in {1..60}; do
    call GET "/jobs/$id" "" | grep "\"job $id .*\"words\":3"
done
call GET /jobs/60 "" | grep -v '"attempts":1,'
