#!/usr/bin/env bash
# When all nodes are stopped together, `on_deactivate` still reaches the grains of the other nodes.
source "$(dirname "$0")/setting.sh"
cat >flush.jan <<'TEXT'
message BufferMsg { Add }
message LedgerMsg { Flush { amount: i64 }, Total(Reply[i64]) }

grain Buffer(number: i64) implements BufferMsg do
    @transient var pending: i64 := 0
    on_deactivate(reason) do
        Ledger(number % 6).ask(.Flush { amount: pending }) catch |error| eprintln("lost: ", error)
    end
    receive do | Add => pending += 1 end
end

grain Ledger(number: i64) implements LedgerMsg do
    var total: i64 := 0
    receive do
        | Flush { amount } => total += amount
        | Total(reply) => reply.send(total)
    end
end

func main() -> !void do
    var total = 0
    for number in 0..<6 do total += Ledger(number).ask(.Total)? end
    println("total ", total)
    return when args().is_empty
    for number in 0..<60 do Buffer(number).ask(.Add)? end
    eprintln("filled")
    cluster.run()
end
TEXT
program() { exec janusc run --store shop.db flush.jan -- "$@"; }

for round in 1 2 3; do
    for node in a b; do join_node $node program --serve; done
    join_node c program fill
    await has_said c filled
    kill -TERM "${process[@]}"
    for node in a b c; do end_node $node 0; done
    ! grep "lost: " ./*.log || give_up "a flush has failed"
    expect "total $((round * 60))" janusc run --store shop.db flush.jan
done
