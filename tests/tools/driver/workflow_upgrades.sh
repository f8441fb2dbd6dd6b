#!/usr/bin/env bash
# Workflows continue in another version of their program, or become stuck without any loss.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
limit=250

version() { # FOLDER SED_SCRIPT
    mkdir "$1"
    sed -E "$2" "$here/workflow_order.jan" >"$1/order.jan"
}
act() { # FOLDER ACTION ID OUTPUT
    run run --store shop.db "$1/order.jan" -- "$2" "$3"
    expect_code 0
    expect_output "$4"
}
expect_report() { # CODE PATTERN
    expect_code "$1"
    [[ "$(<output)" =~ $2 ]] || fail "$called: the report lacks $2: $(<output)"
}
compare() { run schema diff --store shop.db "$1/order.jan" "$2/order.jan"; }

version old ''
version new 's/\bhold\b/ticket/g; s/let ticket/@was("hold") &/; /"release"/s/errdefer/@retired &/
    s#// before#@secret let tax: ?i64 = 7; errdefer do step.run("undo", || log_it("undo"))? end#
    s#// after#step.run("check", || println("check ", unread, " ", tax ?? -1))?#'
version needy 's,// before,let fee = count * 7,; s,// after,println(fee),'
version renamed 's/"reserve"/"book"/'
version short '/"cooling off"/d'
version panicky '/let unread/d; s/count \* 2/count * 5/; s/^ *for parcel/assert(hold == 15); &/'
version greedy 's/total \+= 1/total += 2/'
mkdir clean
sed '/"release"/d' new/order.jan >clean/order.jan

for id in a b c; do act old start $id ''; done
compare old needy
expect_report 1 'frame.fee: .*\(3 running instances are affected\)'
compare old short
expect_report 1 'cooling off: .*\(3 running instances are affected\)'
compare old renamed
expect_report 0 'note: order.Order.reserve: .*no running instance is affected'
compare new clean
expect_report 1 'release: is a retired step .*\(3 running'

act needy go c "this version needs the variable 'fee', which the instance has not set"
act old await c $'ship 1\nship 2\ndone 6 3'
act new go a $'check 103 -1\nship 1\nship 2\ndone 6 3'
act new cancel b $'release 6\nCancelled'

act new start d ''
run state --store shop.db get order.Order d
expect_report 0 '"ticket": ?6.*"tax": ?"'
compare new clean
expect_report 0 'release: .*no running instance is affected'
act old cancel d "the instance has deferred the step 'undo', which this version would not run"
act new await d $'undo\nCancelled'

# An option keeps its value through a version that lacks it.
version giftless '/let gift/d; s/ \{gift \?\? 0\}//
    s/^ *for parcel/panic("paused") when may_go; &/'
act old start e ''
run run --store shop.db giftless/order.jan -- go e
expect_report 0 paused
act old await e $'ship 1\nship 2\ndone 6 3'

# A schema migration leaves the variables alone, and a variable that is gone can return with another
# type, even for an instance that has ended.
version migrated 's/^grain Order/@revision(2) &/; s/\bhold\b/ticket/g; s/count \+ 100/$"{count}"/
    s/var may_go.*/&\n    migrate from 1 to 2 do may_go = old.may_go end/'
act old start g ''
compare old migrated
expect_report 1 'frame.ticket: .*\(1 running instance is affected\)'
act migrated go g "this version needs the variable 'ticket', which the instance has not set"
act old await g $'ship 1\nship 2\ndone 6 3'
act migrated await a 'done 6 3'

# A condition that the new version finds true needs no message.
version lenient 's/\|\| may_go/|| true/'
act old start f ''
act lenient watch f $'ship 1\nship 2\ndone 6 3'

rehearse() {
    cp "$1/order.jan" order.jan
    run test --upgrade-from old --seeds 10 --filter order "${@:2}" order.jan
}
# An instance that is past the declaration of `tax` checks another value than a new instance.
rehearse new --accept order.Order
expect_report 0 'accepted .*"approval".*check 103 -1.*the upgrade and the rollback passed'
rehearse needy
expect_report 1 "is stuck at the step \"approval\": this version needs the variable 'fee'"
rehearse renamed --accept order.Order
expect_report 1 'FAIL  upgrade: [^:]*reserve'
rehearse panicky
expect_report 1 'is stuck at the step "cooling off"'
rehearse greedy
expect_report 1 'after the pending posts, `total`'

# The old version cannot replace a value that has a field of the new one.
mkdir plain rated
cat >plain/quotes.jan <<'TEXT'
struct Quote { price: i64 }

grain Order implements Workflow[i64, i64] do
    on_run(price) do
        var quotes := [Quote { price: price }]
        step.sleep("wait", 3.seconds)?
        quotes = [Quote { price: price + 1 }]
        step.sleep("again", 3.seconds)?
        return quotes.len
    end
end

test "an order ends" do
    Order().ask(.Start { input: 1 })?
    _ = Order().ask(.Result, timeout: 1.minutes)?
end
TEXT
sed 's/price: i64 }/price: i64, rating: i64 = 0 }/' plain/quotes.jan >rated/quotes.jan
run test --upgrade-from plain --seeds 10 --accept quotes.Order.wait rated/quotes.jan
expect_report 1 'is stuck at the step .* only another version'

# The old version can clear such a value when its block ends.
sed -i 's/var quotes := .*/let quote = Quote { price: price }/; /quotes = /d
    s/quotes.len/quote.price/' {plain,rated}/quotes.jan
run test --upgrade-from plain --seeds 10 --accept quotes.Order rated/quotes.jan
! grep 'is stuck' output || fail "a new field in a variable stops the old version"
finish
