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
refused() { verdict 1 "error: order.Order.$1" "$2"; }
review() { verdict 1 "error: order.Order.$1: needs review" "$2"; }
release() { # Makes the text on standard input the old version.
    cat >released.jan
    cp released.jan order.jan
    "$janusc" schema show order.jan >old.json || fail "the old version has an error"
}
undo='errdefer do step.run("undo", || println(tax))? end'
tax='let tax = count / 5'
post='Tally("t").post(.Count)'

safe '^$' 's/count \* 2/count * 3/; s/\bcount\b/amount/g; s/("cooling off", )1.millis/\12.days/'
safe '^$' 's/done \{hold\}/done {unread}/'
safe '^$' '/let unread/d'
migrated='s/^grain Order/@revision(2) &/; s/var may_go.*/&\n    migrate from 1 to 2 do end/'
verdict 1 'frame.unread: was i64, is String; keep it' "s/count \+ 100/\$\"{count}\"/; $migrated"
safe '^$' 's/count \+ 100/count + 200/'
safe '^$' 's/ship \{parcel\}/sent {parcel}/; s/(release \{hold\}"\))/\1, attempts: 3/'
safe '^$' 's,// before,let fee = 7,; s,// after,println(fee),'
safe 'check: is a new step' 's,// before,step.run("check"\, || log_it(id))?,'
safe 'tell: is a new step' 's/do step.run\("release"/do step.sleep("tell", 1.days)?; &/; s/; do/;/'
safe 'undo: is a new step' "s#// before#$tax; $undo#"
safe 'was renamed to `ticket`' 's/\bhold\b/ticket/g; s/let ticket/@was("hold") &/'
safe '^$' 's/step.sleep\("cooling.*/if step.retired do & end/'
safe '^$' '/"refund"/s/errdefer/@retired &/'

refused 'frame.tax: is read after a step' "s#// before#$tax#; s#// after#println(tax)#"
refused 'frame.tax: is read after a step' "s#// before#$tax#; s#// after#$undo#"
refused 'frame.tax: is read after a step' "s/release \{hold/release {tax/; /\"reserve\"/a $tax"
refused 'frame.ticket: .* @was' 's/\bhold\b/ticket/g'
refused 'frame.unread: was i64, is String; keep it' 's/count \+ 100/$"{count}"/'
refused 'cooling off: is a step that is gone' '/"cooling off"/d'
refused 'refund: is a deferred step that is gone' '/"refund"/d'
refused 'refund: is no longer deferred' '/"refund"/{h;d}; /"cooling off"/G'
refused 'pack: was a `step.sleep`, is a `step.run`' 's/sleep\("pack".*/run("pack", || log_it(id))?/'
refused 'ship: returned' 's/step.run\("ship".*/_ = step.run("ship", || parcel)?/'
refused 'frame.for._.end: is missing' 's/step.sleep\("cooling.*/for _ in 0..<3 do & end/'

review approval "s#// before#$post#; s#// after#$post#"
review approval 's,// before,let tax: ?i64 = count,; s,// after,println(tax),'
review approval 's/\bgift\b/present/g'
review approval 's/let unread/unread/; /var may_go/a var unread := 0
    s/done \{hold/done {unread/'
review 'cooling off' '/"approval"/{h;d}; /"cooling off"/G'
review 'cooling off' 's/1.millis/2.days/'
review pack '/"pack"/{h;d}; /"ship"/G'
review pack '/"pack"/i step.run("label", || log_it(id))?'
review pack '/"ship"/i end; for parcel in [1, 2] do'
review ship '/"pack"/d; /for parcel/i step.sleep("pack", 1.millis)?'

# The report shows the changed lines, and each place can be accepted.
verdict 1 "before the step:
    \+ order.jan:14: Tally.*
  after the step:
    \+ order.jan:16: Tally" "s#// before#$post#; s#// after#$post#"
for place in order.Order.approval Order.approval order.Order ''; do
    run schema diff old.json order.jan --accept $place
    expect_code 0
done
run schema diff old.json order.jan --accept order.Order.pack --accept order.Order.ship
expect_code 1
run schema diff --accept old.json order.jan
expect_code 2
sed -i '/"cooling off"/d' order.jan
run schema diff old.json order.jan --accept
expect_code 1

# These releases would debit twice, wait forever, charge nothing and charge twice.
release <<'END'
message BankMsg { Add { cents: i64 } }
grain Bank implements BankMsg do
    var total := 0
    receive do | Add { cents } => total += cents end
end
grain Invoice(id: String) implements Workflow[i64, void] do
    on_run(_price) do step.sleep("render", 1.days)? end
end
grain Order(id: String) implements Workflow[i64, void] do
    on_run(price) do
        Bank().post(.Add { cents: -price })
        step.sleep("wait", 1.days)?
        step.ask("charge", Bank(), .Add { cents: price + price / 5 })?
    end
end
END
review wait '/post/{h;d}; /"wait"/{G; s/$/; Bank().post(.Add { cents: -1 })/}'
review wait '/post/a Invoice(id).post(.Start { input: price })
    /"wait"/a step.join("invoice", Invoice(id))?'
review wait '/^grain Order/a var due: i64
    /post/a due = price + price / 5
    /"charge"/s/price \+ price . 5/due/'
review charge '/"charge"/{h; s/step.*/if step.retired do & end/; p; g; s/charge/charge 2/}'
safe 'charge 2: is a new step' \
    '/"charge"/{h; s/step.*/if step.retired do & else/; p; g; s/charge(.*)/charge 2\1 end/}'

# The code that a workflow calls counts too, however it is reached.
release <<'END'
const FEE = 1
struct Price { cents: i64 = 3 }
impl Display for Price { func to_string(self) -> String do $"{self.cents} cents" end }
func rounded(n: i64) -> i64 do if n < 10 do n else rounded(n / 10) * 10 end end
func doubled[T](value: T) -> [T] do [value, value] end
message LedgerMsg { Note { text: String } }
grain Ledger implements LedgerMsg do
    var last := ""
    receive do | Note { text } => last = text end
end
grain Order(id: String) implements Workflow[i64, void] do
    let currency = "EUR"
    func report(count: i64) do
        let scale = |n: i64| n * 4
        Ledger().post(.Note { text: $"{rounded(count) + FEE} {Price {}} {doubled(5)} {currency}" })
        Ledger().post(.Note { text: $"{[count].map(scale)}" })
    end
    on_run(count) do
        let deposit = 20
        report(count)
        step.run("take", || println(deposit))?
        step.sleep("wait", 1.days)?
        step.run("return", || println(deposit))?
        report(count)
    end
end
END
for edit in 's/FEE = 1/FEE = 2/' 's/i64 = 3/i64 = 4/' 's/ cents"/ ct"/' 's/n < 10/n < 20/' \
    's/value, value/value/' 's/EUR/USD/' 's/n \* 4/n * 5/' 's/deposit = 20/deposit = 30/'; do
    review wait "$edit"
done
safe '^$' 's/rounded/floor/g; s/report/tell/; s/scale/times/; s/FEE/CHARGE/; s/\bn\b/number/g'
safe '^$' '/let deposit/d; s/deposit/20/'
safe '^$' 's/println\(deposit\)/eprintln(deposit)/'

# A value may come from a declaration that no line of `on_run` shows.
release <<'END'
var bonus := 11
grain Order(id: String) implements Workflow[i64, void] do
    var rate := 21
    on_run(count) do
        println(bonus)
        step.sleep("wait", 1.days)?
        println(bonus, rate + 1)
    end
end
END
review wait 's/11/12/'
review wait 's/21/22/; s/rate \+ 1/rate/'
safe '^$' 's/21/22/'
safe '' 's/var rate.*/&; var extra := 0/; s/rate \+ 1/& + extra/'

# What an effect gets from outside its closure is not a part of the effect.
release <<'END'
const DEPOSIT = 20
grain Order(id: String) implements Workflow[(i64, i64), void] do
    on_run(accounts) do
        let payer = accounts.0
        let payee = accounts.1
        step.run("take", || println(payer, payee, DEPOSIT))?
        step.sleep("wait", 1.days)?
        step.run("return", || println(payee, payer, DEPOSIT))?
    end
end
END
review wait 's/accounts.0/accounts.1/; t; s/accounts.1/accounts.0/'
review wait 's/= 20/= 30/'
safe '^$' '1d; s/DEPOSIT/20/'
safe '^$' 's/DEPOSIT\)/DEPOSIT, payer)/'

# Code may depend on the declaration of a type, and on the way in which a function ends.
release <<'END'
enum Level { Low, High }
enum Colour { Red }
struct Job { level: Level, colour: Colour }
struct Row { size: i64 }
struct Tagged[T] { value: T }
impl[T] Display for Tagged[T] { func to_string(self) -> String do "tag" end }
func tagged[T](value: T) -> String do $"{Tagged { value: value }}" end
func attempt() -> !void do
    errdefer println("undo")
    fail Error.refused()
end
func report(job: Job) do
    var flag: bool
    println(job.level as i64, $"{job.colour}", json.encode(Row { size: 1 }), tagged(1), flag)
    _ = attempt()
end
grain Order(id: String) implements Workflow[Job, void] do
    on_run(job) do
        report(job)
        step.sleep("wait", 1.days)?
        report(job)
    end
end
END
review wait 's/"tag"/"label"/'
review wait 's/Low, High/High, Low/'
review wait 's/Red/@was("Red") Pink/'
review wait 's/size: i64/@json("n") &/'
review wait 's/flag: bool/flag: i64/'
review wait 's/fail Error.refused../return/'
verdict 1 'no-rollback' 's/Red/&, Green/'

# An operation depends on all declarations of its types, unless it is known not to.
release <<'END'
message Cash { Take { n: i64 } }
message Points { Take { n: i64 } }
grain Wallet implements Cash, Points do
    var total := 0
    receive do
        | Cash.Take { n } => total -= n
        | Points.Take { n } => total += n
    end
end
struct Fee { cents: i64 = 10 }
@settings struct Config { rate: i64 = 20 }
struct Tariff { net: i64, tax: i64 }
impl Ord for Tariff {}
struct Key { a: i64 }
impl Eq for Key { func eq(self, other: Key) -> bool do self.a % 30 == other.a % 30 end }
impl Hash for Key { func hash(self) -> i64 do 1 end }
grain Order(id: String) implements Workflow[i64, i64] do
    var fee: Fee
    var bonus := 0
    @transient var limit := 0
    on_activate do bonus = 40; limit = 50 end
    func prepare(n: i64) do
        Wallet().post(Cash.Take { n })
        var queue: PriorityQueue[Tariff]
        queue.push(Tariff { net: n, tax: 1 })
        var seen: HashMap[Key, i64]
        seen[Key { a: n }] = 1
        println(fee.cents, Config.current().rate, bonus, limit, seen.len)
    end
    on_run(n) do
        prepare(n)
        step.sleep("wait", 1.days)?
        return 1000
    end
end
END
for edit in 's/post.Cash/post(Points/' 's/= 10 /= 11 /' 's/= 20/= 21/' 's/% 30/% 31/g' \
    's/net: i64, tax: i64/tax: i64, net: i64/' 's/= 40/= 41/' 's/= 50/= 51/'; do
    review wait "$edit; s/1000/1001/"
done
safe '' '1s/ \}$/, Give }/; s/1000/1001/; s/^ *\| Cash.Take.*/&\n| Give => total = 0/'

# Loops without a variable are told apart by their code.
release <<'END'
grain Order(id: String) implements Workflow[i64, void] do
    on_run(input) do
        for _ in 0..<2 do
            for _ in 0..<input do step.sleep("both", 1.days)? end
        end
    end
end
END
review both 's/0..<2/0..<input/; t; s/0..<input/0..<2/'

release <<END
$(<"$here/workflow_order.jan")
func refund(fee: i64, amount: i64) do _ = step.sleep("repay", amount.days) end
func lock() do
    defer do _ = step.sleep("unlock", 1.days) end
    return
end
END
sed 's,// after,defer refund(count + 1\, count + 2); lock()\
        var xs := [1]; var ys := [2]\
        for x in \&mut xs do for y in \&mut ys do step.sleep("both"\, (x + y).days)? end end,' \
    order.jan >next.jan
release <next.jan
safe '^$' 's/fee: i64, //; s/count \+ 1, //'
refused 'frame.refund.argument.total: is missing' 's/amount: i64\) do _/total: i64) do _/
    s/amount.days/total.days/'
refused 'frame.for.ys.1.index: is missing' 's/(x in &mut xs)(.*)(y in &mut ys)/\3\2\1/'
refused 'frame.lock.return.value: is missing' \
    's/func lock../& -> i64/; s/return$/& 1/; s/; lock/; _ = lock/'

release <<'END'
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
            return when rows > input
        end
    end
end
END
review both '/var/!{s/rows/seats/; t; s/seats/rows/}'
review both 's/> input/> 2 * input/'
safe '^$' '/let is_last/d; s/when is_last/unless not (seats > input)/
    s/rows \+= 1/rows = rows + 1/'

# A script computes its variables at each start, and printing shows the names of fields.
release <<'END'
struct Price { cents: i64 }
func rate() -> i64 do 3 end
let fee = if args().is_empty do rate() * 2 else 1 end
let (low, high) = (10, 20)
println("started")
grain Order(id: String) implements Workflow[i64, void] do
    on_run(input) do
        println(Price { cents: fee }, low)
        step.sleep("wait", 1.days)?
        println(Price { cents: fee }, low)
    end
end
END
review wait 's/\* 2/* 4/'
review wait 's/do 3 end/do 5 end/'
review wait 's/cents/amount/; 1s/amount/@was("cents") &/'
review wait 's/10, 20/11, 20/'
review wait 's/low, high/high, low/'
safe '^$' 's/rate/tariff/'

# An error is stored while the deferred block runs, and matched afterwards.
release <<'END'
error Payment { Declined { code: i64 }, Expired }
error Unused { Never }
grain Order(id: String) implements Workflow[i64, void] do
    on_run(input) do
        errdefer do step.sleep("undo", 1.days)? end
        fail Payment.Declined { code: input } when input > 0
    end
end
END
renamed() { verdict 1 "error: order.Payment$1" "$2"; }
renamed ': is gone, and `order.Charge` is new.*@name\("order.Payment"\)' 's/Payment/Charge/'
renamed '.Declined: is gone, and `Refused` is new' 's/Declined/Refused/'
renamed '.Declined.code: is gone, and `reason` is new' 's/code:/reason:/'
renamed '.Declined.bank: is new and has no default' \
    's/i64 \}/i64, bank: i64 }/; s/code: input/&, bank: 1/'
renamed ': is gone, and `order.Charge` is new' 's/Payment/Charge/; 1i error Another { Rare }'
renamed ': has lost a case to `order.Unused`' 's/, Expired//; s/Never/&, Expired/'
renamed ': can no longer be stored' 's/Expired/&, Later { retry: fn() }/'
safe '^$' 's/Payment/Charge/; 1i @name("order.Payment")'
safe '^$' 's/Declined/Refused/; 1s/Refused/@was("Declined") &/'
safe '^$' '/Unused/d; s/, Expired//'
safe '^$' 's/Expired/&, Stolen/; $a error Other { Rare }'

# Any grain can refuse a call with an error, which its caller or a key then keeps.
release <<'END'
struct Card { code: i64 }
error Payment { Expired }
error Refusal[T] { Of(T) }
message TillMsg { Pay(Reply[i64]) }
grain Till implements TillMsg do
    receive do | Pay(reply) => reply.send(Refusal.Of(Card { code: 1 })) end
end
END
renamed ': is gone' 's/Payment/Charge/'
verdict 1 'Refusal.order.Card.: is gone.*keep the names of its type arguments' 's/Card/Pass/g'

release <<'END'
func quote(count: i64) -> !i64 do
    let price = count * 100
    step.sleep("quote", 1.days)?
    return price
end

grain Order(id: String) implements Workflow[?i64, i64] do
    on_run(input) do
        let coupon = input
        let pair = (input, 2)
        step.sleep("wait", 1.days)?
        let price = (coupon ?? 0) + pair.1
        return quote(price)
    end
end
END
review quote '1,5d; s/return quote.*/step.sleep("quote", 1.days)?; return price/'
safe '^$' 's/step.sleep\("wait".*/let off = wait(coupon)?/; s/\(coupon \?\? 0\)/off/
     1i func wait(coupon: ?i64) -> !i64 do step.sleep("wait", 1.days)?; return coupon ?? 0 end'
refused 'frame.pair.2: is a new element of a tuple' 's/\(input, 2\)/(input, 0, 2)/'
finish
