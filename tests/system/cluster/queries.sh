#!/usr/bin/env bash
# Checks queries and SQL views on both engines: their results, the commands of `janusc` that concern
# them, and an index that a rolling upgrade adds.
source "$(dirname "$0")/setting.sh"
command -v sqlite3 >/dev/null || { echo "skipped: sqlite3 is not installed" && exit 77; }
unset JANUS_CLUSTER
mkdir old new
cp "$root/tests/system/cluster/queries.jan" old
sed -e '/ \/\/old$/d' -e 's|//next ||' old/queries.jan >new/queries.jan
janusc build old/queries.jan -o old/program &
janusc build new/queries.jan -o new/program
wait $!

expect_exactly() { # TEXT COMMAND...
    "${@:2}" >said.log 2>errors.log && [[ $(<said.log) == "$1" ]] || give_up "${*:2}: not '$1'"
}

expect 'note: queries.Account.balance: gets a new index; `by_balance` fails with NotReady' \
    janusc schema diff old/queries.jan new/queries.jan
! grep -q city said.log || give_up "an unchanged index is reported"
expect 'balance: is no longer in the view' janusc schema diff new/queries.jan old/queries.jan
mkdir revised
sed 's/^@view("accounts")/@revision(2) &/' old/queries.jan >revised/queries.jan
expect 'queries fail with NotReady on old nodes too' \
    janusc schema diff old/queries.jan revised/queries.jan
refused "usage: janusc schema sql" janusc schema sql oracle old/queries.jan

check_results() {
    old/program write
    expect_exactly 'AccountRow { number: 3, city: "Rome", visits: 1 }
AccountRow { number: 6, city: "Rome", visits: 1 }
[6, 3, 7][5, 4, 2][1][]
text odd,pla,lon odd 6001
big lon,odd 18446744073709551615
real pla Spot { x: 1, y: 2 }
small odd pla,lon
tier odd odd
seen lon
InvalidQuery' old/program read
    expect_exactly $'Oslo|5\nRome|2' \
        sql 'SELECT city, sum(visits) FROM accounts GROUP BY 1 ORDER BY 1'
    expect_exactly 'a�b|18446744073709551615|||Premium' \
        sql "SELECT text, big, real, small, tier FROM samples WHERE name = 'odd' AND is_set"
    expect_exactly '1970-01-01 00:00:01.5' \
        sql "SELECT substr(CAST(seen AS text), 1, 21) FROM samples WHERE name = 'plain'"
    ! sql 'DELETE FROM accounts' 2>/dev/null || give_up "the view can be written to"
    expect "10 intact, 0 unverified, 0 damaged" janusc state verify
}

check_tools() { # ENGINE TABLE JSON_TYPE
    sql "UPDATE $2 SET indexed_fields =
        CAST(replace(CAST(indexed_fields AS text), 'Rome', 'Roma') AS $3)"
    prints 'queries.Account [3]: queries see a wrong value for `city`' janusc state verify &&
        ((status == 1)) || give_up "verify has missed a wrong column"

    janusc state dump >store.dump
    janusc state set queries.Account 3 city '"Bern"'
    janusc state rm queries.Account 6
    expect_exactly 0 sql "SELECT count(*) FROM accounts WHERE city LIKE 'Rom%'"
    expect "1 restored" janusc state restore store.dump
    expect 'AccountRow { number: 6, city: "Rome", visits: 1 }' old/program read
    expect_exactly 3 sql "SELECT number FROM accounts WHERE city = 'Bern'"
    expect "10 intact, 0 unverified, 0 damaged" janusc state verify

    # These columns are those of a row whose backfill has failed.
    sql "UPDATE $2 SET indexed_fields = CAST(replace(replace(replace(
        CAST(indexed_fields AS text), ' ', ''), '\":0,', '\":1,'), '\"Bern\"', 'null') AS $3)
        WHERE CAST(indexed_fields AS text) LIKE '%Bern%'"
    prints 'queries.Account [3]: queries see a wrong value for `city`' janusc state verify &&
        ((status == 1)) || give_up "verify has missed a failed backfill"

    sql "UPDATE $2 SET indexed_fields = NULL, plain_fields = NULL
        WHERE type = 'queries.Account' AND indexed_fields <> '{}'"
    expect_exactly 0 sql 'SELECT count(*) FROM accounts'
    expect 'AccountRow { number: 6, city: "Rome", visits: 1 }' old/program read
    expect_exactly 3 sql "SELECT number FROM accounts WHERE city = 'Bern'"
    expect "10 intact, 0 unverified, 0 damaged" janusc state verify

    sql "DROP VIEW accounts; CREATE VIEW accounts AS SELECT 'mine' AS owner"
    sql "$(janusc schema sql "$1" old/queries.jan)" >said.log 2>&1 || true
    grep -q 'has another table or view of that name' said.log || give_up "no clash is reported"
    expect_exactly mine sql 'SELECT owner FROM accounts'
    sql 'DROP VIEW accounts'
    sql "$(janusc schema sql "$1" old/queries.jan)" 2>errors.log || give_up "the script has failed"
    expect_exactly 7 sql 'SELECT count(*) FROM accounts'
}

start_moving() { # NODE VERSION ACCOUNT
    start_node "$1" "$2/program" --cluster shop --listen 127.0.0.1:0 move "$3"
    await has_said "$1" moving
}

has_new_column() { [[ $(sql 'SELECT sum(balance) FROM accounts' 2>/dev/null) == 280 ]]; }

# The accounts 1 to 7 are never activated here, so only the backfill can index their balances.
check_upgrade() { # QUERY_FOR_THE_NAMES_OF_INDEXES
    start_moving a old 101
    start_moving b old 102
    local node account=103
    for node in a b; do
        ! has_said $node stopped || give_up "a call or a query has failed on node $node"
        end_node $node TERM
        start_moving $node new $((account++))
    done
    await has_new_column
    expect "[3, 4, 5, 6]" new/program --cluster shop --listen 127.0.0.1:0 rich
    [[ $(sql "$1") =~ janus_[0-9a-f]+_balance_ ]] || give_up "the index on balance is missing"
    kill_nodes
    expect "0 damaged" janusc state verify
}

sql() { sqlite3 -bail -cmd '.timeout 10000' shop.db <<<"$1"; }
check_results
check_tools sqlite grains text
check_upgrade 'SELECT name FROM sqlite_master'

server start
export PGTZ=UTC JANUS_STORE="postgresql:///postgres?user=janus&host=$work"
sql() { psql -XqAt -v ON_ERROR_STOP=1 "$JANUS_STORE" <<<"$1"; }
check_results
check_tools postgresql janus_grains jsonb
check_upgrade 'SELECT indexname FROM pg_indexes'

for encoding in LATIN1 SQL_ASCII; do
    sql "CREATE DATABASE in_$encoding ENCODING '$encoding' TEMPLATE template0"
done
refused 'its encoding is LATIN1, but `@index` and `@column` need UTF8' \
    old/program --store "${JANUS_STORE/postgres\?/in_latin1?}" write
JANUS_STORE=${JANUS_STORE/postgres\?/in_sql_ascii?} check_results
