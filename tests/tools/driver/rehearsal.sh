#!/usr/bin/env bash
# `janusc test --upgrade-from`: its verdicts, a real store, and bad input.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
limit=250
mkdir temporary shop
export TMPDIR=$work/temporary

expect_report() {
    for line in "$@"; do
        grep -qE -- "$line" output || fail "$called: the report lacks $line: $(<output)"
    done
}
commit() { git -c user.name=test -c user.email=test@example.org commit -qam "$1"; }
rehearse() { run test --upgrade-from HEAD --seeds 1 shop/bank.jan "$@"; }
checksums() { find .git ./*.db* -type f -exec cksum {} + | sort; }

git init -q .
echo 'func main( do' >shop/bank.jan
git add shop
commit broken
cp "$here/rehearsal.jan" shop/bank.jan
commit released
run test --store real.db shop/bank.jan
expect_code 0
cp real.db foreign.db
sql foreign.db "UPDATE grains SET type = replace(type, 'bank.', 'game.')"
cp real.db damaged.db
sql damaged.db "UPDATE grains SET checksum = 1 WHERE type = 'bank.Account'"
sql other.db 'CREATE TABLE songs (title)'
before=$(checksums)

rehearse --store real.db
expect_code 0
expect_report 'pending posts: [1-9].* with a key: [1-9]' '^the upgrade and the rollback passed$'
# Each version is loaded once for all its steps. glibc's loader can log what it starts.
if getconf GNU_LIBC_VERSION >/dev/null 2>&1; then
    LD_DEBUG=reloc LD_DEBUG_OUTPUT=$work/loaded rehearse
    starts=$(cat loaded.* | grep -cE 'transferring control: .*/(old|new)-program$')
    ((starts == 2)) || fail "the two versions have been started $starts times"
fi
rehearse --store damaged.db
expect_code 1
expect_report 'Account.* cannot be loaded' 'in the real store'

run test --upgrade-from nowhere shop/bank.jan
expect_code 2 "'nowhere' is neither a folder nor a git revision"
run test --upgrade-from HEAD~ shop/bank.jan
expect_code 2 "the old version, 'HEAD~', cannot be built"
rehearse --store foreign.db
expect_code 2 'the store belongs to another program' game.Account
rehearse --store other.db
expect_code 2 'is not a Janus store'
rehearse --store absent.db
expect_code 2 'there is no store'
rehearse --filter nothing
expect_code 2 'nothing was rehearsed'

# The program reads its options from a pipe, so opening that pipe waits for the first step.
mkfifo options.toml
"$janusc" test --upgrade-from HEAD shop/bank.jan -- --config "$work/options.toml" 2>error &
{
    kill $!
    wait $!
    code=$? called='an interrupted rehearsal'
} 3>options.toml
expect_code 143 'the rehearsal was interrupted'

sed 's/Free, Gold/&, Platinum/; s/= .Gold/= .Platinum/' "$here/rehearsal.jan" >shop/bank.jan
rehearse
expect_code 1
expect_report '^FAIL  no rollback: Account.* cannot be loaded' '--accept no-rollback' \
    '^the upgrade passed, but the old version refuses'
rehearse --accept no-rollback
expect_code 0

sed 's/pin/code/; s/total += 1/reply.send(Error.closed())/' "$here/rehearsal.jan" >shop/bank.jan
rehearse --store real.db --accept no-rollback
expect_code 1
expect_report 'upgrade: Account.* loses `pin`' 'in the real store' '--accept bank.Account.pin'
! grep sesame output || fail "the report shows a secret"
rehearse --accept Account.pin
expect_code 1
expect_report '^accepted .*`pin`' 'LedgerMsg.Credit .* becomes a dead letter' \
    'with --seed 1 in the old version.s test "payments"'

# The settings of a test also hold after the handover.
mkdir cheap dear
cat >cheap/fees.jan <<'TEXT'
@settings
struct Config { fee: i64 }
message AccountMsg { Order, Bill { cents: i64 } }

grain Account(name: String) implements AccountMsg do
    var total := 0
    receive do
        | Order => Account("bob").post(.Bill { cents: 100 })
        | Bill { cents } => total += cents + Config.current().fee
    end
end

@settings(Config { fee: 1 })
test "billing" do Account("ann").ask(.Order)? end
TEXT
sed 's/+= cents/+= 2 * cents/' cheap/fees.jan >dear/fees.jan
run test --upgrade-from cheap --seeds 3 dear/fees.jan
expect_code 1
expect_report '201.*101|101.*201'

# A refusal by the old version explains why a workflow does something else after a rollback.
mkdir plain levelled
cat >plain/bags.jan <<'TEXT'
struct Item { id: i64 }
message BagMsg { Loot, Pass, Give { item: Item } }

grain Bag(owner: String) implements BagMsg do
    var items: [Item]
    var gold: i64
    receive do
        | Loot => items.push(Item { id: 1 })
        | Pass => Bag("bob").post(.Give { item: items.pop().unwrap() })
        | Give { item } => items.push(item)
    end
end

grain Trade(id: i64) implements Workflow[String, void] do
    on_run(owner) do
        step.sleep("wait", 1.seconds)?
        step.ask("pass", Bag(owner), .Pass)?
    end
end

test "trading" do
    Bag("ann").ask(.Loot)?
    Trade(1).ask(.Start { input: "ann" })?
    Trade(1).ask(.Result)?
end
TEXT
sed 's/id: i64 }/id: i64, level: i64 = 0 }/; s/id: 1/&, level: 7/' plain/bags.jan >levelled/bags.jan
levelled() { run test --upgrade-from plain --seeds 8 levelled/bags.jan "$@"; }
levelled
expect_code 1
expect_report '^FAIL  no rollback: the post BagMsg.Give .* only another version'
levelled --accept no-rollback
expect_code 0
if [ "${PLANTED_BUGS:-0}" = 1 ]; then
    PLANTED_BUG_STRIPS_FIELDS=1 levelled --accept no-rollback
    expect_code 1
    expect_report '^FAIL  rollback: the post BagMsg.Give .* loses `item.level`, which was 7'
fi
sed 's/^grain Bag/@revision(2) &/
     s/var gold: i64/var gold: String\n    migrate from 1 to 2 do let _: i64 = old.gold end/' \
    plain/bags.jan >levelled/bags.jan
levelled --accept no-rollback
expect_code 0

# A new field of a stored type that a reply contains is safe only until the new version sets it.
mkdir sold declared filled
cat >sold/seats.jan <<'TEXT'
struct Ticket { seat: i64 }
enum Payment { Card { last: i64 }, Cash }
struct Visit { day: i64 }
message UserMsg { Buy, Get(Reply[([Ticket], [Payment])]) }

grain User implements UserMsg do
    var tickets: [Ticket]
    var payments: [Payment]
    var visits: [Visit]
    receive do
        | Buy => do
            tickets.push(Ticket { seat: 1 })
            payments.push(.Card { last: 2 })
            visits.push(Visit { day: 3 })
        end
        | Get(reply) => reply.send((tickets, payments))
    end
end

test "buying" do User().ask(.Buy)? end
TEXT
sed -E 's/(seat|last|day): i64/&, shop: i64 = 5/; s/day: 3/&, shop: 0/' sold/seats.jan \
    >declared/seats.jan
sed -E 's/seat: 1|last: 2/&, shop: 0/' declared/seats.jan >filled/seats.jan
run test --upgrade-from sold --seeds 2 filled/seats.jan
expect_code 1
expect_report '^FAIL  no rollback: the new version sets `seats.'{Ticket,Payment}'.shop`' \
    'help: release the field with a constant default first'
run test --upgrade-from sold --seeds 2 declared/seats.jan
expect_code 0
run test --upgrade-from declared --seeds 2 filled/seats.jan
expect_code 0

# The report does not ask for a stand-in that the test already has.
mkdir hosted
cat >hosted/holds.jan <<'TEXT'
extern func getpid() -> i32
message HoldMsg { Hold }

grain Seat implements HoldMsg do
    var process: i32
    on_reminder do process = getpid() end
    receive do | Hold => self.remind("hold", after: 1.hours) end
end

test "holding" do
    stand_in(getpid, || 1)
    Seat().ask(.Hold)?
end
TEXT
run test --upgrade-from hosted --seeds 1 hosted/holds.jan
expect_code 0
expect_report '^note  in both versions, Seat.* without the stand-ins of tests'

[ "$(checksums)" = "$before" ] || fail "a store or the repository was changed"
[ -z "$(ls -A temporary)" ] || fail "temporary files are left"

finish
