#!/usr/bin/env bash
# Enums in stored state: a version that inserts cases, and `janusc state`.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache JANUS_STORE=shop.db

version() { # FOLDER DECLARATIONS SOUTH REFUND
    mkdir "$1"
    cat >"$1/shop.jan" <<TEXT
$2
message TillMsg { Add(Reply[String]) }
grain Till(region: Region) implements TillMsg do
    var log: [Action]
    var counts: HashMap[Action, i64]
    receive do
        | Add(reply) => do
            for _ in 0..<(if log.is_empty do 20000 else 1 end) do log.push($4) end
            counts[$4] = log.len
            reply.send(\$"{log[0]} {log[log.len - 1]} {counts}")
        end
    end
end
func main() -> !void do
    for _ in 0..<3 do Till($3).ask(.Add)? end
    println(Till($3).ask(.Add)?)
end
TEXT
}
# The log is long enough for the row to hold changes after its snapshot.
version names $'enum Action { Pay, Refund }\nenum Region { North, South }' .South Action.Refund
version inserted $'enum Action { Hold, Pay, @was("Refund") Return }\nenum Region { North, South }' \
    .South Action.Return

run run names/shop.jan
expect_output 'Refund Refund {Refund: 20003}'
run run inserted/shop.jan
expect_output 'Return Return {Return: 20007}'

run state ls shop.Till
expect_output South
run state set shop.Till South log '["Pay"]'
run state set shop.Till South counts '[["Pay", 1]]'
run state get shop.Till South
expect_output 'log: ["Pay"]
counts: [["Pay",1]]'
run run names/shop.jan
expect_output 'Pay Refund {Pay: 1, Refund: 5}'

finish
