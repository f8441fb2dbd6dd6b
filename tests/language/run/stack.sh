#!/usr/bin/env bash
# Tests that deep recursion and deep values crash one actor, and never end the process.
set -uo pipefail
. "$(dirname "$0")/../../tools/driver/expect.sh"
limit=250
# AddressSanitizer's fake stack is very slow once it is full. stack_test.cpp runs with it.
export ASAN_OPTIONS=detect_stack_use_after_return=0
cp "$here"/stack/*.jan .
run run --no-run cases.jan
program=$(cat output)
expect_code 0
[ "$code" = 0 ] || finish

# start STACK_LIMIT ARGUMENT...: runs the program under `ulimit -s STACK_LIMIT`.
start() {
    (ulimit -Ss "$1" && exec timeout $limit "$program" "${@:2}") >output 2>error
    code=$?
    called="cases ${*:2} with the stack limit $1"
}

# expect_panics GROUP KIND...: each kind crashes the actor with P008.
expect_panics() {
    start 8192 "$@"
    expect_code 0
    expect_output "$(printf '%s Err(ActorCrashed)\n' "${@:2}")"
    [ "$(grep -c 'crash: Runner.*P008' error)" = $(($# - 1)) ] || fail "$called: $(cat error)"
}

expect_panics calls tail nested value callback iterator parameter field dyn bound display ord large
expect_panics calls waits waits_callback waits_large waits_nested nurseries tasks largest
expect_panics values print hash json json_value list box generic map
expect_panics values closures objects adapters chained zipped

for stack in 256 hard; do
    start $stack calls direct finite
    expect_code 0 "panic P008: stack overflow: the recursion is endless or too deep at calls.jan:4"
    expect_output $'direct Err(ActorCrashed)\nfinite Ok(10000)'
    [ "$(wc -l <error)" -lt 16 ] || fail "$called: the report is long: $(cat error)"
    ENDLESS_INITIALISER=1 start $stack none
    expect_code 1 "PANIC: stack overflow" "P008 at cases.jan:"
done

start 8192 main
expect_code 1 "PANIC: stack overflow" "P008 at calls.jan:4"
start 8192 main_value
expect_code 1 "a value is nested too deeply" "P008"
start 256 --sim --seed 1 calls finite large
expect_code 1
grep -q 'finite Ok(10000)' output && grep -q P008 output error ||
    fail "$called: $(cat output error)"

start 8192 calls also_in_defer defer
expect_output $'also_in_defer Err(ActorCrashed)\nstill open: 0\ndefer Err(ActorCrashed)'
[ "$(wc -l <error)" -lt 200 ] || fail "$called: each failed defer is logged"
start 8192 kill
expect_code 0
expect_output "frames ended in order: 240001"

start 8192 values drop errors replies tokens
expect_output $'drop Ok(1)\nerrors Ok(6)\nreplies Ok(1)\ntokens Ok(400001)'
start 8192 send
expect_code 0
expect_output "Ok(1)"
start 8192 --store shelf.db store
expect_code 0 "nests too deep"
expect_output $'30 true\n31 false\n400000 false\npages true\nloaded Ok(2)'

finish
