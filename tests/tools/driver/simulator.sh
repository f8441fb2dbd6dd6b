#!/usr/bin/env bash
# `janusc test --sim`: the control of nodes, the time limit, and the reports of failures.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache
limit=250
cp "$here/sim_control.jan" "$here/wallet.jan" .

# expect_report CODE TEXT...: expects the exit code, and each TEXT in standard output.
expect_report() {
    expect_code "$1"
    for text in "${@:2}"; do
        grep -qF -- "$text" output || fail "$called does not report '$text' but: $(cat output)"
    done
}
control() { run test --sim --seeds 3 --filter "$@" sim_control.jan; }

control ok: --nodes 3
expect_report 0 '3 seeds passed'
control 'unknown node' --nodes 3
expect_report 1 "\`sim.kill\` knows no node 'node-9'; the nodes are node-1 to node-3" \
    "at sim_control.jan:$(grep -n node-9 sim_control.jan | cut -d: -f1)"
control 'unknown node'
expect_report 1 '`sim.kill` needs a simulated cluster'
run test --filter 'unknown node' sim_control.jan
expect_report 1 '`sim.kill` works only in the simulator'
control 'first node' --nodes 3
expect_report 1 '`sim.drain` cannot end node-1'
control 'remote assertion' --nodes 3
expect_report 1 'left:  "node-2"'
control 'remote channel' --nodes 3
expect_report 1 '`sim.on` cannot return a value that'

control 'two days'
expect_report 1 'had not ended after 10m of virtual time' '--time 48h'
control 'two days' --time 48h
expect_report 0 '3 seeds passed'
# Simulating every heartbeat of two days would take millions of turns.
run test --sim --seed 1 --nodes 3 --time 48h --filter 'two days' sim_control.jan
grep -qE '^seed 1 passed: [0-9]{1,5} turns' output || fail "$called: $(cat output)"

# Skipping time must not reorder the heartbeats that are in transit.
run test --sim --seeds 10 --nodes 3 --time 48h --filter 'many idle hours' sim_control.jan
expect_report 0 '10 seeds passed'
control 'two days' --time 10ms
expect_code 2 'the limit must be at least 5s'

# This test fails without any fault, so the report must not mention one.
control events --faults all
parcel='{ weights: [1.5, 2.0], speed: fast, note: null }'
expect_report 1 'Depot("north") is activated' \
    'Depot("north") takes BoxMsg.Ship { parcel: '"$parcel"', to: Depot("south") }' \
    'to reproduce: janusc test --sim --seed 1 --filter events sim_control.jan'
[ "$(grep -c 'takes BoxMsg.Where$' output)" = 2 ] || fail "an ask is missing: $(cat output)"

control causes
expect_report 1 'Order(1) takes the reminder "payment deadline"' \
    'Order(1) sets a timer of 100 ms: OrderMsg.Tick' 'Order(2) takes OrderMsg.Charge as a post' \
    'Order(1) gets a returned post from Order(2) with declined: OrderMsg.Charge' \
    'Order(1) repeats its stored reply for the key "first": OrderMsg.Place' 'is down: normal' \
    'Order(1) is deactivated: expired' 'Order(1) refuses with KeyReused the key "first"'

# expect_events COUNT: expects this many events of the test "long history".
expect_events() {
    [ "$(grep -c ' s  ' output)" = "$1" ] || fail "$called lacks $1 events: $(cat output)"
}
control 'long history'
expect_report 1 'the last events:' '(15 more with `--events all`; `--events NAME` lists'
expect_events 40
control 'long history' --events all
expect_report 1 'all events:' 'Depot("first") is activated' '--events all --filter'
expect_events 55
control 'long history' --events 'Depot("first")'
expect_report 1 'the events of Depot("first"):' 'Depot("first") takes BoxMsg.Where'
expect_events 2
control 'long history' --events Clerk
expect_events 50
control 'long history' --events Box
expect_report 1 'no event matches `--events Box`'
run test --sim --seed 1 --filter 'chain of posts' --events 'Relay(0)' sim_control.jan
expect_report 0 'PASS  ok: a test waits' 'Relay(0) takes RelayMsg.Pass as a post'

control 'chain of posts' --faults mild
expect_report 0 '3 seeds passed'
control 'chain of posts' --nodes 3 --faults mild
expect_report 0 '3 seeds passed'

run test --sim --nodes 3 --seeds 2 wallet.jan
expect_report 0 '2 seeds passed'
run test --sim --nodes 3 --seeds 10 --faults all,no-failover --filter correct wallet.jan
expect_report 0 '10 seeds passed'
# Single seeds are not shrunk, which would take most of the time.
for bug in 2 3 4 5 6; do
    for seed in {1..200}; do
        run test --sim --nodes 3 --seed "$seed" --faults all --filter "bug $bug" wallet.jan
        ((code == 0)) || break
    done
    expect_report 1 "FAIL  bug $bug" 'assertion failed'
done
for bug in 1 7; do
    run test --sim --nodes 3 --seeds 200 --faults all --filter "bug $bug" wallet.jan
    expect_report 1 "FAIL  bug $bug" 'assertion failed' 'the faults:'
    faults=$(sed -n '/^the faults:/,/^the last events:/p' output | grep -c '^ ')
    ((faults <= 4)) || fail "bug $bug was not shrunk: $(cat output)"
    # The command of the report repeats the shrunk run.
    sed '/^to reproduce/,$d' output >report
    eval "run $(sed -n 's/^to reproduce: janusc //p' output)"
    expect_output "$(cat report)"
done

finish
