#!/usr/bin/env bash
# kill_demo.sh DEMO KILLS: kills the demonstration's bank at a random moment while it takes
# deposits, KILLS times on one store. The next run must find the balance that was last confirmed,
# or one more, because a deposit may have reached the store just before its reply was printed.
set -uo pipefail

demo=$1
kills=$2
work=$(mktemp -d) || exit 2
trap 'rm -rf "$work"' EXIT

# Set JANUS_TEST_SEED to the printed value to repeat a failure.
RANDOM=${JANUS_TEST_SEED:=$$}
echo "JANUS_TEST_SEED=$JANUS_TEST_SEED"

# Prints the balances that the bank reports until it is killed, after LINES lines of its output.
balances_until() { # LINES
    local lines=$1 line process stream
    exec {stream}< <(exec "$demo" --store "$work/store.db" 2>"$work/error" \
        < <(echo "balance ann" && yes "deposit ann 1"))
    process=$!
    {
        while ((lines-- > 0)) && IFS= read -r -t 60 -u "$stream" line; do
            echo "$line"
        done
        kill -9 "$process"
        # The lines that were printed before the signal arrived count too.
        cat <&"$stream"
    } >"$work/output"
    exec {stream}<&-
    wait "$process" 2>/dev/null
    sed -n 's/^ann has //p' "$work/output"
}

confirmed=0
for ((run = 0; run <= kills; run++)); do
    lines=$((RANDOM % 300 + 4))
    balances_until "$lines" >"$work/balances"
    found=$(head -n 1 "$work/balances")
    if [[ -z $found ]] || ((found != confirmed && found != confirmed + 1)); then
        echo "FAILED: run $run found the balance '$found', but $confirmed had been confirmed"
        cat "$work/error"
        exit 1
    fi
    confirmed=$(tail -n 1 "$work/balances")
    echo "run $run: found $found, killed after line $lines with $confirmed confirmed"
done
((confirmed > 0))
