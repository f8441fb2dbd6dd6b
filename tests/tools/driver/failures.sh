#!/usr/bin/env bash
# Tests that a failure neither spreads nor stays silent: a stalled log, a lost node, an endless
# handler, a task that is not awaited, and the crash of a grain.
set -uo pipefail
# shellcheck source=expect.sh
. "$(dirname "$0")/expect.sh"
limit=200
cp "$here/failures.jan" "$here/lost_node.jan" "$here/busy_tasks.jan" .

place() { echo "failures.jan:$(grep -n "// $1\$" failures.jan | cut -d : -f 1)"; }
job() { echo "Job(\"$1\", <secret>)"; }
expect_count() { [ "$(grep -c -- "$3" "$2")" = "$1" ] || fail "$2 does not have $1 times: $3"; }

# read_until FD PATTERN...: copies lines to the file `seen` until each glob pattern has matched one.
read_until() {
    local fd=$1 missing=("${@:2}") line i
    while ((${#missing[@]})) && IFS= read -r -t 60 -u "$fd" line; do
        echo "$line"
        for i in "${!missing[@]}"; do
            # shellcheck disable=SC2053
            [[ $line == ${missing[i]} ]] && unset 'missing[i]'
        done
    done >seen
    ((${#missing[@]} == 0)) || fail "these lines did not come: ${missing[*]}"
}

run run --no-run failures.jan
expect_code 0
program=("$janusc" run failures.jan -- --store memory)

# The log names a grain's key.
run "${program[@]:1}" keys
expect_code 0 "crash: $(job order-77): error provider_failed" "crash: $(job 'a\nb')" \
    "more bytes, checksum" "dead letter: $(job order-77) got Msg.Unknown"
expect_count 0 error hunter2
run "${program[@]:1}" --log-format json keys
expect_code 0 '"message":"crash: Job(\"order-77\", <secret>)'

# A panic that is not awaited is logged once, and fails the test.
run test failures.jan
expect_code 1 "not awaited: a task of main <1>: error refused"
expect_count 4 output '^FAIL  lost'
expect_count 2 output '^ok    fine'
expect_count 4 error '^not awaited: .* index [2-4] '
for nodes in 1 3; do
    for name in dropped in "after cancel" "after another"; do
        run test --sim --seed 1 --faults none --nodes $nodes --filter "lost: $name" failures.jan
        expect_code 1 "not awaited: a task of main"
    done
done
run test --sim --seed 1 --filter fine failures.jan
expect_code 0
expect_count 0 error 'index 5'

# A failed assertion only pauses a workflow, but it fails a simulated test.
run test --sim --seed 1 --faults none --filter paused failures.jan
expect_code 1
expect_count 1 output '^FAIL  paused'

run test --filter progress busy_tasks.jan -- --store busy.db
expect_code 0
run test --sim --seed 1 --faults none --filter 'older task' busy_tasks.jan
expect_code 0
run test --sim --seed 1 --faults none --filter sleeps busy_tasks.jan
expect_code 0

# A grain that sends without end crashes, instead of holding ever more messages back.
run "${program[@]:1}" sends
expect_code 0
expect_output $'Err(ActorCrashed)\nErr(ActorCrashed)'
expect_count 1 error "^crash: $(job many): panic P006: .* at $(place send)"
expect_count 1 error "^crash: $(job large): panic P006: .* at $(place large)"

# Endless handlers are logged, and so is a panic in a task that a grain keeps forever.
mkfifo log out
"${program[@]}" --workers 4 endless >log 2>&1 &
exec 3<log
sampled=("stuck: $(job spin) has been handling Msg.Spin * at $(place spin), called from *"
    "stuck: a task of $(job task) * at $(place spin)*")
[ "${SAMPLES_STACKS:-1}" = 1 ] || sampled=("stuck: $(job spin) *")
read_until 3 "${sampled[@]}" "not awaited: a task of $(job keep): panic P001*$(place explode)" \
    "stuck: $(job loop) has been handling Msg.Loop * in a loop at $(place loop)" \
    "stuck: $(job pace) * in a loop at $(place pace)" \
    "stuck: Source * in a loop at $(place pace)" \
    "stuck: $(job nested) * in a loop at failures.jan:*" "usleep: *"
[ "${SAMPLES_STACKS:-1}" = 0 ] || expect_count 1 seen '^usleep: 0'
expect_count 0 seen 'Busy.* in a loop'
{ kill -9 $! && wait $!; } 2>/dev/null
exec 3<&-

# So are handlers that sleep or ask in an endless loop.
"${program[@]}" waiting >log 2>&1 &
exec 3<log
read_until 3 "stuck: $(job poll) has been handling Msg.Poll * the function at $(place poll)" \
    "stuck: $(job retry) has been handling Msg.Retry * in a loop at $(place retry)" \
    "stuck: Poller * the function at $(place poll)"
expect_count 0 seen 'Busy.* in \(a loop\|the function\)'
{ kill -9 $! && wait $!; } 2>/dev/null
exec 3<&-

# A reader that keeps reading gets everything in order. A busy machine adds a warning, which may
# come between the two halves of a line.
"${program[@]}" both 2>&1 | sed -z 's/stuck: [^\n]*\n//g' | cut -s -d ' ' -f 2 |
    tail -n 3000 >numbers
cmp numbers <(seq 0 2999) || fail "merged streams have lost their order"

# Every line is either written or counted.
"${program[@]}" serve 2>log >out &
exec 3<log 4<out
read_until 4 flooded
sed '/^log: .* dropped/q' <&3 >drained
dropped=$(sed -nE 's/^log: ([0-9]+) lines were dropped.*/\1/p' drained)
lines=$(($(grep -c '^\[INFO\] x' drained) + ${dropped:-0}))
# The wait for the reader may have been logged as a stuck turn.
((dropped > 0 && lines >= 3000 && lines <= 3002)) || fail "$dropped of $lines lines were dropped"
kill $! && wait $! || fail "the program does not end normally after a stall"
exec 3<&- 4<&-

# A program ends although its reader has stalled, or has gone.
exec 3<>log 4>log
timeout $limit "${program[@]}" flood 2>&4 >output &
timeout $limit "$janusc" run failures.jan -- --cluster trial --store store.db both >&4 2>&4 ||
    fail "stalled merged streams stop a member of a cluster"
wait $! || fail "a stalled log stops the program"
expect_output flooded
exec 3<&-
timeout $limit "${program[@]}" flood 2>&4 >output || fail "a closed log ends the program"
expect_output flooded

run test --sim --seeds 3 --nodes 4 --faults none --filter survives lost_node.jan
expect_code 0
for name in "a second node" "a child keeps"; do
    run test --sim --seed 1 --nodes 4 --faults none --filter "gives up: $name" lost_node.jan
    expect_code 1 "restart intensity exceeded"
    grep -q 'a root supervisor gave up' output || fail "$called fails for another reason"
done
finish
