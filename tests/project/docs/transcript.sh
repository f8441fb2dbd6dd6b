#!/usr/bin/env bash
# transcript.sh JANUSC PAGE.md: executes a tutorial in one shell and one folder. The opening fence
# of a block selects the action:
#   ```janus NAME.jan   saves the block under that name
#   ```console          runs the lines that begin with `$ `. The other lines are the expected
#                       output, in which … matches any text. A command that ends in `&` starts a
#                       node, and the script waits for that node to come up.
# $DATABASE is a new PostgreSQL database. If PostgreSQL is not installed, it is an SQLite file, and
# a successful run is reported as skipped.
set -uo pipefail

PATH=$(dirname "$1"):$PATH
page=$2
server=$(realpath "$(dirname "$0")/../../harness/postgresql.sh")
source "$(dirname "$0")/../../harness/nodes.sh"
work=$(mktemp -d) && database=$(mktemp -d) || exit 2
trap 'jobs -p | xargs -r kill -9; bash "$server" kill "$database"; rm -rf "$work" "$database"' EXIT
cd "$work" || exit 2

DATABASE="postgresql:///postgres?user=janus&host=$database"
bash "$server" start "$database"
verdict=$?
((verdict == 0)) || DATABASE=other.db

has_grains() { [[ -n $(janusc cluster grains) ]]; }

obey() {
    [[ $1 != "janusc cluster grains" ]] || await has_grains # counts come with the next heartbeat
    [[ $1 == *'&' ]] || { eval "$1"; return; }
    eval "$1" 2>"$((++nodes)).log"
    await has_said $nodes "this node .* is up"
}

matches() {
    local wanted said
    while IFS= read -r wanted; do
        wanted=$(printf '%s' "$wanted" | sed 's/[][\\*?(]/\\&/g; s/…/*/g')
        IFS= read -r -u 3 said && [[ $said == $wanted ]] || return 1
    done <wanted
    ! read -r -u 3
} 3<said

nodes=0 fence=
while IFS= read -r line; do
    if [[ $line == '```'* ]]; then
        fence=${line#'```'}
        [[ $fence != janus*.jan ]] || : >"${fence#janus }"
    elif [[ $fence == janus*.jan ]]; then
        echo "$line" >>"${fence#janus }"
    elif [[ $fence == console ]]; then
        echo "$line" >>wanted
        [[ $line != '$ '* ]] || { echo "$line" && obey "${line#'$ '}"; } >>said 2>&1 </dev/null
    fi
done <"$page"
! matches || exit $verdict
diff wanted said
