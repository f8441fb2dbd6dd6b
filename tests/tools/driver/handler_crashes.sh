#!/usr/bin/env bash
# The simulator crashes HTTP handlers in the middle of a request. The second argument is the number
# of seeds that the correct designs must pass.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
limit=250
seeds=${2:-10}
program=$here/handler_crashes.jan

# expect_report CODE TEXT...: expects the exit code, and each TEXT in standard output.
expect_report() {
    expect_code "$1"
    for text in "${@:2}"; do
        grep -qF -- "$text" output || fail "$called does not report '$text' but: $(cat output)"
    done
}
# expect_found TITLE TEXT OPTIONS...: expects that a crash of the handlers fails this test.
expect_found() {
    run test --sim --filter "unsafe: $1" "${@:3}" "$program"
    expect_report 1 "$2" 'crash: the node of the HTTP handlers dies during'
}

for title in retrying task actor; do
    expect_found $title 'a name that nobody has is blocked' --faults crash --seeds 20
done
for title in 'two sends' defer WebSocket 'an actor of the test' 'a loose' 'an awaited'; do
    expect_found "$title" 'half of a transfer is lost' --faults crash --seeds 20
done
expect_found 'a job in memory' 'an accepted job is lost' --faults crash --seeds 20
expect_found 'a lost response' 'the request has counted twice' --faults crash --seeds 20

# The command of the report repeats the shrunk run.
sed '/^to reproduce/,$d' output >report
eval "run $(sed -n 's/^to reproduce: janusc //p' output)"
expect_output "$(cat report)"

run test --sim --faults mild --seeds 3 "$program"
expect_report 0 '3 seeds passed'
run test --sim --faults mild,crash --seeds "$seeds" --filter correct: "$program"
expect_report 0 "$seeds seeds passed"

if ((seeds > 10)); then
    expect_found retrying 'a name that nobody has is blocked' --nodes 3 --faults mild,crash
    run test --sim --nodes 3 --faults all,no-failover --time 1h --seeds "$seeds" \
        --filter correct: "$program"
    expect_report 0 "$seeds seeds passed"
fi

finish
