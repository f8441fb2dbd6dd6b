#!/usr/bin/env bash
# demo_output.sh DEMO: checks that each part of `./dev demo` shows what its narration claims.
set -euo pipefail
shown=$(bash "$(dirname "$0")/../../../examples/demo/demo.sh" "$1" 2>&1)
echo "$shown"

expect() { # REGULAR-EXPRESSION
    [[ $shown =~ $1 ]] || { echo "FAILED: the output does not match: $1" && exit 1; }
}

expect 'kill -9.*balance ann[[:space:]]+ann has 120'
# A call that failed may have been counted, and every confirmed call must have been.
expect 'bob on [ac]: balance ([0-9]+); ([0-9]+) calls confirmed, ([0-9]+) failed'
read -r balance confirmed failed <<<"${BASH_REMATCH[*]:1}"
((confirmed > 0 && confirmed <= balance && balance <= confirmed + failed))
expect 'eve on c: balance ([0-9]+); ([0-9]+) calls confirmed, 0 failed'
((BASH_REMATCH[1] == BASH_REMATCH[2]))
expect 'the account is overdrawn: -60'
expect 'to reproduce: [^ ]+ --sim --seed [0-9]+ -- race'
expect 'fixed[[:space:]]+100 seeds passed, 0 failed'
[[ $shown != *backtrace* && $shown != *" /"* ]]
