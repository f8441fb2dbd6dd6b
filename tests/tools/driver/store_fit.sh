#!/usr/bin/env bash
# A program starts only on the store that was meant, and only if it fits that store.
set -uo pipefail
# shellcheck source=expect.sh
. "$(dirname "$0")/expect.sh"
unset JANUS_STORE JANUS_CONFIG JANUS_DEFAULT_STORE
export XDG_STATE_HOME=$work/state

mkdir first
cat >first/bank.jan <<'TEXT'
enum Tier { Basic, Gold }
struct Home { street: String }
message AccountMsg { Add(Reply[i64]) }
grain Account(bank: String, owner: String, tier: Tier) implements AccountMsg do
    var coins: i64
    var home: Home
    receive do
        | Add(reply) => do
            coins += 1
            reply.send(coins)
        end
    end
end
func main() -> !void do println(Account("x", "ann", .Gold).ask(.Add)?) end
TEXT
version() { # FOLDER SED-SCRIPT [FILE]
    mkdir "$1"
    sed "$2" first/bank.jan >"$1/${3:-bank.jan}"
}
expect_refusal() { # FILE TEXT
    "$janusc" state dump --store bank.db >before
    run run --store bank.db "$1"
    expect_code 2 'does not fit its store' "$2"
    "$janusc" state dump --store bank.db | cmp -s - before || fail "$1 has changed the store"
    run schema diff first/bank.jan "$1"
    expect_code 1
}

run run first/bank.jan
expect_code 0 'only in memory'
run run --store bank.db first/bank.jan
expect_code 0 "new, empty store '$work/bank.db'"

version field 's/coins/balance/'
expect_refusal field/bank.jan '@was("coins")'
version moved '/var coins/d; s/coins/home.coins/; s/street: String/&, coins: i64/'
expect_refusal moved/bank.jan 'bank.Account.home.coins is new'
version file '' ledger.jan
expect_refusal file/ledger.jan '@name("bank.Account")'
version enum 's/Basic, Gold/Basic, Silver, Gold/'
expect_refusal enum/bank.jan 'Gold = 1'
version order 's/bank: String, owner: String/owner: String, bank: String/'
expect_refusal order/bank.jan 'changed places'

version replaced 's/coins/points/; s/^grain/@ignores("coins") grain/'
run schema diff first/bank.jan replaced/bank.jan
expect_code 0
run run --store bank.db replaced/bank.jan
expect_output 1
run run --store bank.db first/bank.jan
expect_output 2

# A fix of the release that has run last starts, although the newest one has other fields.
version added 's/var home/var email: String\n    &/; /var coins/d; /coins +=/d; s/(coins)/(0)/
    s/^grain/@ignores("coins", "points") grain/'
version fixed 's/coins/balance/; s/var balance/@was("coins") &/'
for release in first added first fixed; do
    run run --store other.db $release/bank.jan
    expect_code 0
done
expect_output 3
run run --store other.db field/bank.jan
expect_code 2 "is stored as \`coins\`"

version optional 's/coins: i64/coins: ?i64/; s/coins += 1//; s/send(coins)/send(0)/'
run schema diff first/bank.jan optional/bank.jan
expect_code 1
run schema diff first/bank.jan optional/bank.jan --accept no-rollback
expect_code 0

# start COMMAND...: like `run`, for a built program.
start() {
    "$@" >output 2>error
    code=$?
    called=$*
}
cp "$("$janusc" run --no-run first/bank.jan)" first/bank
echo 'store = "own.db"' >first/janus.toml
start first/bank
expect_code 2 'names a store'
start first/bank --config first/janus.toml
[[ -f first/own.db && ! -e own.db ]] || fail "a path is not relative to its file"
JANUS_CONFIG=first/janus.toml run state ls
expect_output $'bank.Account\t1'
# shellcheck disable=SC2016,SC2088 # nothing must expand them
for name in '${DATABASE_URL}' '~/bank.db' '"bank.db"' $'bank.db\r' ' bank.db'; do
    start first/bank --store "$name"
    expect_code 2 'the name of the store has'
done

# A project's executable knows its name and that it needs a store, wherever it is copied to.
mkdir shop && cd shop || exit 2
printf 'store = "shop.db"\n[project]\nname = "shop"\nentry = "main.jan"\n' >janus.toml
cp ../first/bank.jan main.jan
run run
sed -i 's/Account(/Wallet(/' main.jan
run build -o ../shop-1.1
cd .. || exit 2
start ./shop-1.1
expect_code 2 'names a store'
start ./shop-1.1 --store shop/shop.db
expect_code 2 '@name("main.Account")'
[[ ! -e state ]] || fail "the default store was created"

finish
