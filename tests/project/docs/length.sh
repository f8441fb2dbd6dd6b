#!/usr/bin/env bash
# length.sh [--each] LIMIT PAGE.md...: checks that the pages together have at most LIMIT words,
# including their code. With --each, the limit applies to each page. A new user must read the
# tutorial and several guides before writing a program, so they must stay short.
set -euo pipefail

check() { # LABEL LIMIT PAGE.md...
    local words
    words=$(cat "${@:3}" </dev/null | wc -w) || return
    echo "$1: $words words, of at most $2"
    ((words > 0 && words <= $2))
}

if [[ $1 != --each ]]; then
    check total "$@"
    exit
fi
failed=$(($# < 3))
for page in "${@:3}"; do
    report=$(check "$page" "$2" "$page") || { echo "$report"; failed=1; }
done
exit $failed
