#!/usr/bin/env bash
# transcript.sh JANUSC PAGE.md: follows a tutorial in one shell and one folder. A fence opens with
#   ```janus NAME.jan   it is saved under that name
#   ```console          lines that begin with `$ ` are run; the others are what they print
# $DATABASE is a new PostgreSQL. Without one it is a file, and success counts as skipped.
set -uo pipefail

PATH=$(dirname "$1"):$PATH
page=$2
server=$(realpath "$(dirname "$0")/../harness/postgresql.sh")
work=$(mktemp -d) && database=$(mktemp -d) || exit 2
trap 'bash "$server" kill "$database"; rm -rf "$work" "$database"' EXIT
cd "$work" || exit 2

DATABASE="postgresql:///postgres?user=janus&host=$database"
bash "$server" start "$database"
verdict=$?
((verdict == 0)) || DATABASE=other.db

fence=
while IFS= read -r line; do
    if [[ $line == '```'* ]]; then
        fence=${line#'```'}
        [[ $fence != janus*.jan ]] || : >"${fence#janus }"
    elif [[ $fence == janus*.jan ]]; then
        echo "$line" >>"${fence#janus }"
    elif [[ $fence == console ]]; then
        echo "$line" >>wanted
        [[ $line != '$ '* ]] || { echo "$line" && eval "${line#'$ '}"; } >>said 2>&1 </dev/null
    fi
done <"$page"
diff wanted said && exit $verdict
