#!/usr/bin/env bash
# The verdict of `janusc schema diff` for each kind of change to a workflow.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
cp "$here/workflow_order.jan" released.jan
cp released.jan order.jan
"$janusc" schema show order.jan >old.json

verdict() { # CODE PATTERN SED_SCRIPT
    sed -E "$3" released.jan >order.jan
    cmp -s order.jan released.jan && fail "$3 changes nothing"
    run schema diff old.json order.jan
    called=$3
    expect_code "$1"
    [[ "$(<output)" =~ $2 ]] || fail "$3: the report lacks $2: $(<output)"
}
safe() { verdict 0 "$@"; }
unsafe() { verdict 1 "error: order.Order.$1" "$2"; }
undo='errdefer do step.run("undo", || println(tax))? end'

safe '^$' 's/count \* 2/count * 3/; s/\bcount\b/amount/g; s/1.millis/2.days/'
safe '^$' 's/done \{hold\}/done {unread}/'
safe '^$' '/let unread/d'
safe 'check: is a new step' 's,// before,step.run("check"\, || log_it(id))?,'
safe 'label: is a new step' '/"pack"/i step.run("label", || log_it(id))?'
safe 'tell: is a new step' 's/do step.run\("release"/do step.sleep("tell", 1.days)?; &/; s/; do/;/'
safe 'undo: is a new step' "s#// before#let tax = 7; $undo#"
safe 'tax: is null' 's,// before,let tax: ?i64 = 7,; s,// after,println(tax),'
safe 'was renamed to `ticket`' 's/\bhold\b/ticket/g; s/let ticket/@was("hold") &/'
safe '^$' 's/step.sleep\("cooling.*/if step.retired do & end/; /"refund"/s/errdefer/@retired &/'

unsafe 'frame.tax: is read after a step' 's,// before,let tax = 7,; s,// after,println(tax),'
unsafe 'frame.tax: is read after a step' "s#// before#let tax = 7#; s#// after#$undo#"
unsafe 'frame.tax: is read after a step' 's/release \{hold/release {tax/; /"reserve"/a let tax = 7'
unsafe 'frame.ticket: .* @was' 's/\bhold\b/ticket/g'
unsafe 'frame.present: would be null' 's/\bgift\b/present/g'
unsafe 'frame.unread: was i64, is String; give' 's/count \+ 100/"text"/'
unsafe 'cooling off: is a step that is gone' '/"cooling off"/d'
unsafe 'refund: is a deferred step that is gone' '/"refund"/d'
unsafe 'refund: is no longer deferred' '/"refund"/{h;d}; /"cooling off"/G'
unsafe 'refund: has moved into an earlier' \
    '/"refund"/d; /"release"/s/errdefer do/& step.run("refund", || log_it(id))?;/'
unsafe 'pack: was a `step.sleep`, is a `step.run`' 's/sleep\("pack".*/run("pack", || log_it(id))?/'
unsafe 'ship: returned' 's/step.run\("ship".*/_ = step.run("ship", || parcel)?/'
unsafe 'pack: has changed places with `ship`' '/"pack"/{h;d}; /"ship"/G'
unsafe 'frame.for._.end: is missing' 's/step.sleep\("cooling.*/for _ in 0..<3 do & end/'
unsafe 'frame.unread: has become a field' '/let unread/d; /var may_go/a var unread := 0'
unsafe 'approval: no longer leads to `cooling off`' \
    '/"approval"/{h;d}; /"cooling off"/{G;s/step.until.*/if step.retired do & end/}'
loops='is in loops that were merged, split, swapped or removed'
unsafe "pack: $loops" '/"ship"/i end; for parcel in [1, 2] do'
unsafe "ship: $loops" '/"pack"/d; /for parcel/i step.sleep("pack", 1.millis)?'
safe '^$' 's/step.sleep\("pack".*/loop do &; break end/'

cat >>released.jan <<'END'
func refund(fee: i64, amount: i64) do _ = step.sleep("repay", amount.days) end
func lock() do
    defer do _ = step.sleep("unlock", 1.days) end
    return
end
END
sed -i 's,// after,defer refund(count + 1\, count + 2); lock()\
        var xs := [1]; var ys := [2]\
        for x in \&mut xs do for y in \&mut ys do step.sleep("both"\, (x + y).days)? end end,' \
    released.jan
cp released.jan order.jan
"$janusc" schema show order.jan >old.json
safe '^$' 's/fee: i64, //; s/count \+ 1, //'
unsafe 'frame.refund.argument.tip: is missing' 's/fee: i64/tip: i64/'
unsafe 'frame.for.ys.1.index: is missing' 's/(x in &mut xs)(.*)(y in &mut ys)/\3\2\1/'
unsafe 'frame.lock.return.value: is missing' \
    's/func lock../& -> i64/; s/return$/& 1/; s/; lock/; _ = lock/'

sed -i 's/for x in .*/for a in xs do for b in ys do step.sleep("both", (a + b).days)? end end\
        for a in xs do step.sleep("each", a.days)? end/' released.jan
cp released.jan order.jan
"$janusc" schema show order.jan >old.json
unsafe "both: $loops" 's/(a in xs)( do for )(b in ys)/\3\2\1/'
unsafe "each: $loops" '/"both"/s/ end$//; /"each"/s/for a in xs do//'
swapped='both: is in nested loops that may have been swapped'
unsafe "$swapped" 's/(a in )xs( do for b in )ys/\1ys\2xs/'

sed -i '/"both"/{s/a in xs/_ in 0..<2/; s/b in ys/_ in 0..<3/; s/(a + b)/1/}' released.jan
cp released.jan order.jan
"$janusc" schema show order.jan >old.json
unsafe "$swapped" 's/(0..<2)( do for _ in )(0..<3)/\3\2\1/'
unsafe "$swapped" 's/(0..<2)( do for _ in )(0..<3)/0..<4\2\1/'
safe '^$' 's/0..<3/0..<4/'
safe '^$' '/"both"/s/step.sleep.*\?/loop do &; break end/'

sed -i '/"both"/{s/for _ in 0../while xs.len /; s/for _ in 0../while ys.len /}' released.jan
cp released.jan order.jan
"$janusc" schema show order.jan >old.json
unsafe "$swapped" 's/(xs.len <2)( do while )(ys.len <3)/\3\2\1/'

# The loops have equal headers, and the conditions of their exits stay as they are.
cat >released.jan <<'END'
grain Order(id: String) implements Workflow[i64, void] do
    on_run(input) do
        var rows := 0
        var seats := 0
        loop do
            seats = 0
            loop do
                step.sleep("both", 1.days)?
                seats += 1
                let is_last = seats > input
                break when is_last
            end
            rows += 1
            let is_done = rows > input
            return when is_done
        end
    end
end
END
cp released.jan order.jan
"$janusc" schema show order.jan >old.json
unsafe "$swapped" '/var/!{s/rows/seats/; t; s/seats/rows/}'
safe '^$' 's/> input/> 2 * input/'
safe '^$' '/rows \+= 1/d; /seats \+= 1/s/$/; rows += 1/'

# The inner loop advances both counters.
sed -i -e '0,/loop do/s//outer: while rows <= input do/' -e '/is_done\|rows += 1/d' \
    -e 's/break when is_last/if is_last do rows += 1; continue outer end/' released.jan
cp released.jan order.jan
"$janusc" schema show order.jan >old.json
unsafe "$swapped" '/var/!{s/rows/seats/; t; s/seats/rows/}'
safe '^$' 's/<= input/< input/'

# An error is stored while the deferred block runs, and matched afterwards.
cat >released.jan <<'END'
error Payment { Declined { code: i64 }, Expired }
error Unused { Never }
grain Order(id: String) implements Workflow[i64, void] do
    on_run(input) do
        errdefer do step.sleep("undo", 1.days)? end
        fail Payment.Declined { code: input } when input > 0
    end
end
END
cp released.jan order.jan
"$janusc" schema show order.jan >old.json
renamed() { verdict 1 "error: order.Payment$1" "$2"; }
renamed ': is gone, and `order.Charge` is new.*@name\("order.Payment"\)' 's/Payment/Charge/'
renamed '.Declined: is gone, and `Refused` is new' 's/Declined/Refused/'
renamed '.Declined.code: is gone, and `reason` is new' 's/code:/reason:/'
renamed '.Declined.bank: is new and has no default' \
    's/i64 \}/i64, bank: i64 }/; s/code: input/&, bank: 1/'
renamed ': is gone, and `order.Charge` is new' 's/Payment/Charge/; 1i error Another { Rare }'
renamed ': has lost a case to `order.Unused`' 's/, Expired//; s/Never/&, Expired/'
renamed ': can no longer be stored' 's/Expired/&, Later { retry: func() }/'
safe '^$' 's/Payment/Charge/; 1i @name("order.Payment")'
safe '^$' 's/Declined/Refused/; 1s/Refused/@was("Declined") &/'
safe '^$' '/Unused/d; s/, Expired//'
safe '^$' 's/Expired/&, Stolen/; $a error Other { Rare }'

# Any grain can refuse a call with an error, which its caller or a key then keeps.
cat >released.jan <<'END'
struct Card { code: i64 }
error Payment { Expired }
error Refusal[T] { Of(T) }
message TillMsg { Pay(Reply[i64]) }
grain Till implements TillMsg do
    receive do | Pay(reply) => reply.send(Refusal.Of(Card { code: 1 })) end
end
END
cp released.jan order.jan
"$janusc" schema show order.jan >old.json
renamed ': is gone' 's/Payment/Charge/'
verdict 1 'Refusal.order.Card.: is gone.*keep the names of its type arguments' 's/Card/Pass/g'

cat >released.jan <<'END'
func quote(count: i64) -> !i64 do
    let price = count * 100
    step.sleep("quote", 1.days)?
    return price
end

grain Order(id: String) implements Workflow[?i64, i64] do
    on_run(input) do
        let coupon = input
        let pair = (1, 2)
        step.sleep("wait", 1.days)?
        let price = (coupon ?? 0) + pair.1
        return quote(price)
    end
end
END
cp released.jan order.jan
"$janusc" schema show order.jan >old.json
unsafe 'frame.price: would be read in place of `quote.price`' \
    '1,5d; s/return quote.*/step.sleep("quote", 1.days)?; return price/'
unsafe 'frame.wait.coupon: would be read in place of `coupon`' \
    's/step.sleep\("wait".*/let off = wait(coupon)?/; s/\(coupon \?\? 0\)/off/
     1i func wait(coupon: ?i64) -> !i64 do step.sleep("wait", 1.days)?; return coupon ?? 0 end'
sed -i '/step.sleep("wait"/i Order("next").post(.Cancel)' released.jan
cp released.jan order.jan
"$janusc" schema show order.jan >old.json
unsafe 'wait: a message `Cancel` has moved across this step, so an instance would repeat' \
    '/Cancel/{h;d}; /"wait"/G'
safe 'later: is a new step' '/Cancel/s/.*/if step.retired do step.sleep("later", 1.days)? end; &/'
unsafe 'frame.pair.2: is a new element of a tuple' 's/\(1, 2\)/(1, 0, 2)/'
finish
