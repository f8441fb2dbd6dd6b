#!/usr/bin/env bash
# Checks that stored posts survive a change of the program, and that `janusc state` can repair them.
set -uo pipefail
# shellcheck source=expect.sh
. "$(dirname "$0")/expect.sh"

mkdir old new
cat >old/shop.jan <<'TEXT'
message OrderMsg { Place { item: String }, Wrap }
message StockMsg {
    Reserve { item: String },
    Gift, //old
}

let events = Channel[String].new(8)

//new @revision(2)
grain Order(number: i64) implements OrderMsg do
    var size: i64 := 1
    //new migrate from 1 to 2 do size = old.size end
    receive do
        | Place { item } => Stock().post(.Reserve { item: item }) //new-name
        | Wrap => do
            Stock().post(.Gift) //old
        end
    end
end

//new @name("shop.Stock")
grain Stock implements StockMsg do //new-name
    var reserved: [String]
    on_activate do
        panic("closed") when args()[0] == "place"
    end
    receive do
        | Reserve { item } when item == "moon" and args()[0] == "refuse" => do
            reply.send(Error.sold_out())
        end
        | Reserve { item } => do
            reserved.push(item)
            events.send($"{reserved}").unwrap()
        end
        | Gift => do end //old
    end
end

func main() -> !void do
    if args()[0] == "place" do
        Order(1).ask(.Place { item: "moon" })?
        Order(1).ask(.Place { item: "tea" })?
        Order(2).ask(.Wrap)?
        Order(2).ask(.Place { item: "cup" })?
        exit(0)
    end
    println(events.recv()?)
    cluster.idle()
end
TEXT
sed -e '/\/\/old/d' -e 's,//new ,,' \
    -e '/new-name/s/Stock\([( ]\)/Depot\1/' old/shop.jan >new/shop.jan
export JANUS_STORE=shop.db

# Prints the listing without the numbers of the posts, and leaves the first number in $number.
list() {
    run state "$1" ls
    number=$(grep -oE -m1 '[0-9]{10,}' output)
    sed -i -E 's/ [0-9]{10,}:/:/' output
}

run run old/shop.jan -- place
expect_code 0
list outbox
expect_output 'shop.Order [1]: StockMsg.Reserve to shop.Stock []
shop.Order [1]: StockMsg.Reserve to shop.Stock []
shop.Order [2]: StockMsg.Gift to shop.Stock []
shop.Order [2]: StockMsg.Reserve to shop.Stock []'

# The scan activates the senders, although no message is sent to them. The receiver has a new name,
# and lacks the case `Gift`, which therefore waits together with the post after it.
run state rm shop.Order 1
run state ls shop.Order
expect_output 2
run run new/shop.jan -- refuse
expect_output '["tea"]'
expect_code 0 'Stock() has returned the post StockMsg.Reserve to Order(1) with sold_out'
list outbox
expect_output 'shop.Order [2]: StockMsg.Gift to shop.Stock []
shop.Order [2]: StockMsg.Reserve to shop.Stock []'

run state outbox return shop.Order 2 "$number"
run run new/shop.jan -- accept
expect_output '["tea", "cup"]'
list dead
expect_output 'shop.Order [1]: StockMsg.Reserve to shop.Stock [], returned with sold_out
shop.Order [2]: StockMsg.Gift to shop.Stock [], returned with ActorCrashed'

run state dead retry shop.Order 2 "$number"
expect_code 2 "this grain has no such post $number"
run state dead retry shop.Order 1 first
expect_code 2 "'first' is not the number of a post"
run state dead retry shop.Order 1 "$number"
run run new/shop.jan -- accept
expect_output '["tea", "cup", "moon"]'

list dead
run state dead drop shop.Order 2 "$number"
list dead
expect_output ''
list outbox
expect_output ''
run state verify
expect_code 0

# A large row has its latest posts in appended changes, which `state rm` must keep too.
sed -i 's/Order(2).ask(.Wrap)?/for _ in 0..<60 do Order(3).ask(.Wrap)? end/' old/shop.jan
export JANUS_STORE=large.db
run run old/shop.jan -- place
run state rm shop.Order 3
list outbox
(($(grep -c Gift output) == 60)) || fail "removing the state has lost posts"

# A restore brings back the fields of a removed grain, and leaves its present posts.
run state dump
mv output large.dump
run state rm shop.Order 1
run state restore large.dump
grep -q '^1 restored' output || fail "the removed grain is not restored"
list outbox
(($(grep -c 'Order .1.' output) == 2)) || fail "restoring the state has changed its posts"

# The posts of a damaged row must not get a valid checksum, even if the row has nothing else.
run state rm shop.Order 1
LC_ALL=C sed -i 's/moon/noon/g' large.db
run state rm shop.Order 1
expect_code 0
list outbox
! grep -q 'Order .1.' output || fail "damaged posts have survived"

finish
