#!/usr/bin/env bash
# Fills outboxes in cycles, and reaches the limits of dead letters and of one turn's posts.
set -uo pipefail
# shellcheck source=expect.sh
. "$(dirname "$0")/expect.sh"

for nodes in 1 3; do
    run test --sim --seeds 2 --nodes $nodes "$here/full_outbox_cycles.jan"
    expect_code 0
done

cat >shop.jan <<'TEXT'
message ShopMsg { Order { count: i64 } }
message DepotMsg { Ship { note: String } }

grain Shop implements ShopMsg do
    var orders: i64
    receive do
        | Order { count } => do
            let note = "x".repeat(1000000)
            for _ in 0..<count do Depot().post(.Ship { note: note }) end
        end
    end
end

@persist(.turn)
grain Depot implements DepotMsg do
    receive do | Ship => reply.send(Error.closed()) end
end

func main() do
    println(Shop().ask(.Order { count: 1000 }, timeout: 60000))
    println(Shop().ask(.Order { count: 7 }, timeout: 60000))
    cluster.idle()
    println(Shop().ask(.Order { count: 1 }, timeout: 60000))
end
TEXT
run run --store shop.db shop.jan
[[ $(<output) == $'Err(ActorCrashed)\nOk(())\nErr(MailboxFull)' ]] ||
    fail "too many posts or dead letters did not stop the sender"
[[ $(grep -c 'too many dead letters' error) == 1 ]] || fail "the limit is not logged once"
run state dead ls --store shop.db
[[ $(grep -c closed output) == 7 ]] || fail "a dead letter was deleted"

finish
