#!/usr/bin/env bash
# length.sh LIMIT PAGE.md...: checks that the pages together have at most LIMIT words, including
# their code. A new user reads all of the tutorial before writing a service, so it must stay short.
set -euo pipefail

words=$(cat "${@:2}" </dev/null | wc -w)
echo "$words words, of at most $1"
((words > 0 && words <= $1))
