#!/usr/bin/env bash
# Checks the expiry of grains in the simulator, and what happens to stored rows when a new version
# of a program adds, changes or removes `expiry`.
set -uo pipefail
# shellcheck source=expect.sh
. "$(dirname "$0")/expect.sh"
limit=300 # An unoptimised runtime scans for due grains through a week of simulated time.

for nodes in 1 3; do
    run test --sim --seeds 2 --nodes $nodes --time 72h "$here/expiry.jan"
    expect_code 0
done

# version ANNOTATION WORD...: runs the program with this annotation on its grain.
version() {
    cat >cart.jan <<TEXT
message CartMsg { Add, Count(Reply[i64]) }

let expired = Channel[i64].new(8)

$1
grain Cart implements CartMsg do
    var count := 0
    on_deactivate(reason) do expired.send(count).unwrap() when reason == .expired end
    receive do
        | Add => count += 1
        | Count(reply) => reply.send(count)
    end
end

func main() -> !void do
    Cart().ask(.Add)? when args() == ["add"]
    println("expired with ", expired.recv()?) when args() == ["wait"]
    println(Cart().ask(.Count)?)
end
TEXT
    shift
    run run --store carts.db cart.jan -- "$@"
}

# age DAYS: makes the row look as if it had been written that much earlier.
age() {
    local age=$(($1 * 86400000))
    PYTHONPATH=$here/../../harness python3 -B -c \
        'import sqlite_store, sys; sqlite_store.set_times(*sys.argv[1:])' \
        carts.db "stored_at - $age" "max(next_reminder - $age, 0)" "type = 'cart.Cart'"
}

short='@lifecycle(expiry: 8.days)'
long='@lifecycle(expiry: 80.days)'

version '' add
age 100
version "$short" read
expect_output 1 # An earlier version may have read the grain yesterday.
age 20
version "$long" read
expect_output 1
age 20
version "$short" read
expect_output 1 # Under the longer time, a read within ten days was not recorded.
age 20
version '' read
expect_output 1
run state dump --store carts.db
! grep -q '"next_reminder": *[1-9]' output || fail "the row has kept its expiry time"

version "$short" read
age 20
version "$short" read
expect_output 0 # The message has arrived before the scan.
version "$short" add
age 20
version "$short" wait
expect_output $'expired with 1\n0'

finish
