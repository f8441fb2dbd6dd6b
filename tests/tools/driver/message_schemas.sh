#!/usr/bin/env bash
# Tests what `janusc schema diff` says about changes to messages, enums in keys and sessions.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

cat >bank.jan <<'TEXT'
enum Action { Pay, Refund, Close }
enum Region { North, South }
struct Receipt { total: i32, lines: [Receipt] }
message NewsMsg { News { text: String, urgent: bool = false } }
message AccountMsg {
    Do { action: Action, reply: Reply[Receipt] },
    Count { reply: Reply[i32] },
    Watch { who: ActorRef[NewsMsg] },
    Ping { at: i32 }
}
grain Account(region: Region) implements AccountMsg do
    receive do | _ => println("handled") end
end
TEXT
run schema show bank.jan
cp output deployed.json
mkdir next
changed() { # SED-SCRIPT EXIT-CODE TEXT [FILE]
    sed "$1" bank.jan >"next/${4:-bank.jan}"
    run schema diff deployed.json "next/${4:-bank.jan}" --accept no-rollback
    expect_code "$2"
    if [ -z "$3" ]; then
        expect_output ''
    else
        grep -qF -- "$3" output || fail "after $1 the diff does not say '$3' but: $(cat output)"
    fi
}

changed 's/Pay, Refund/Refund, Pay/' 0 ''
changed 's/Pay, /Pay, Hold, /' 0 'Do.action.Hold: is a new case'
changed 's/Ping {/Wake, Ping {/' 0 'bank.AccountMsg.Wake: is a new case'
changed 's/Pay, //' 0 'Pay: is gone; new nodes will not handle it'
changed 's/Ping {/Pong {/' 1 '@was("Ping")'
changed 's/Ping { at/@was("Ping") Pong { @was("at") time/' 0 ''
changed 's/Close }/Close { force: bool = false } }/' 0 'Close.force: is new; old nodes ignore it'

changed 's/at: i32/at: i32, by: ?String/' 1 'Ping.by: is new and has no default'
changed 's/at: i32/at: i32, by: ?String = null/' 0 'Ping.by: is new'
changed 's/text: String, //' 1 'bank.NewsMsg.News.text: is gone, but old nodes refuse'
changed 's/, urgent: bool = false//' 0 'urgent: is gone; old nodes will use its default'
changed 's/urgent/loud/' 1 '@was("urgent")'
changed 's/at: i32/at: i64/' 0 'was i32, is i64'
changed 's/at: i32/at: ?i32/' 0 'may be null now'
changed 's/at: i32/at: String/' 1 'was i32, is String'
changed 's/total: i32/total: f64/' 1 'Do.reply.total: was i32, is f64'

changed 's/Reply\[i32\]/Reply[i64]/' 1 'was Reply[i32], is Reply[i64]'
changed 's/at: i32/at: i32, reply: Reply[bool]/' 1 'is a `Reply` that only the new version has'
changed 's/, reply: Reply\[Receipt\]//' 1 'is a `Reply` that only the old version has'

changed 's/NewsMsg/FeedMsg/' 1 '@was("bank.NewsMsg")'
changed 's/NewsMsg/FeedMsg/; s/^message Feed/@was("bank.NewsMsg") &/' 0 ''
changed 's/^grain/@name("bank.Account") &/' 1 '@was("bank.AccountMsg")' accounts.jan
named='s/^message \([A-Za-z]*\)/@name("bank.\1") &/'
changed "$named" 1 '@name("bank.Account")' accounts.jan
changed "$named"'; s/^grain/@name("bank.Account") &/' 0 '' accounts.jan

changed 's/North, South/North, East, South/' 1 'write `South = 1`'
changed 's/North, South/North, South, East/' 1 "raise the grain's @revision, with an empty"
revised='s/^grain Account.*/@revision(2) &\n    migrate from 1 to 2 do end/'
changed "s/North, South/North, South, East/; $revised" 0 'East: is a new case'
changed 's/South }/South { far: bool } }/' 1 'its key has changed'

cat >bank.jan <<'TEXT'
grain Visit do
    var pages: Session.Replicated[i32]
end
TEXT
run schema show bank.jan
cp output deployed.json
changed 's/^end/    var last: Session.Replicated[String]\nend/' 0 'Visit.session.last: is new'
changed 's/i32/i64/' 0 'Visit.session.pages: was i32, is i64'
changed 's/i32/String/' 1 'the sessions in progress would start from their defaults'
changed 's/pages/views/' 1 '@was("pages")'
changed 's/var pages/@was("pages") var views/' 0 'was renamed to `views`'
changed 's/Session.Replicated/Volatile.Ephemeral/' 1 'Visit.session: is gone'
changed 's/^grain Visit/grain Stay/' 1 '@name("bank.Visit")'

cat >bank.jan <<'TEXT'
struct Id { number: i64 }
message PairMsg { Touch }
grain Pair[K, V](key: K) implements PairMsg do
    var values: [V]
    receive do | Touch => values.clear() end
end
func main() do
    Pair[Id, bool](Id { number: 1 }).send(.Touch)
    Pair[i64, String](1).send(.Touch)
end
TEXT
run schema show bank.jan
cp output deployed.json
changed 's/^func main() do/&\n    Pair[i64, bool](1).send(.Touch)/' 0 ''
changed 's/Id/Code/g' 1 'bank.Pair[bank.Id, bool]: is no longer stored'
changed 's/Id, bool/Id, String/; s/i64, String/i64, bool/' 1 'Pair[i64, String]: is no longer'
changed 's/number: i64/&, shard: i64 = 0/' 1 'its key has changed'

cat >bank.jan <<'TEXT'
struct Coin { value: i64, year: i64 = 0 }
enum Gift { Card { text: String } }
struct Note { text: String }
message PurseMsg { Put { coins: [Coin], note: Note }, Take(Reply[?Coin]), Wrap { gift: Gift } }
grain Purse implements PurseMsg do
    var coins: [Coin]
    var gift: ?Gift
    receive do | _ => println("handled") end
end
TEXT
run schema show bank.jan
cp output deployed.json
changed 's/value: i64/&, mint: i64 = 0/' 0 'bank.PurseMsg.Put, bank.PurseMsg.Take can then fail'
changed 's/value: i64/&, mint: i64 = 0/' 0 'add the field in one release and set it in the next'
changed 's/value: i64/&, at: Timestamp = now()/' 0 'refuse every value, because its default varies'
changed 's/Card { text: String/&, size: i64 = 0/' 0 'size: is new, and `bank.Gift` is stored'
changed 's/Note { text: String/&, size: i64 = 0/' 0 'size: is new; old nodes ignore it'
changed 's/note: Note/&, size: i64 = 0/' 0 'size: is new; old nodes ignore it'
changed 's/, year: i64 = 0//' 1 'year: is gone, and `bank.Coin` is stored, so new nodes refuse'

finish
