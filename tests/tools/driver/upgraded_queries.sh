#!/usr/bin/env bash
# Queries across a new revision of their grain type.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_STORE=bank.db

version() { # FOLDER ANNOTATIONS GRAIN FIELDS
    mkdir "$1"
    cat >"$1/bank.jan" <<TEXT
message Msg { Move { to: String }, Forget }
@view("accounts") $2
grain $3(owner: String) implements Msg with Storage do
    @index var city: String
    $4
    receive do
        | Move { to } => city = to
        | Forget => erase()
    end
end
func main() -> !void do
    match args() do
        | [owner, to] => $3(owner).ask(.Move { to })?
        | ["stay"] => cluster.run()
        | [owner] => $3(owner).ask(.Forget)?
        | _ => do
            var page := $3.by_city(from: "", limit: 2)?
            while not page.is_empty do
                print(page.map(|row| row.owner ++ row.city).join(" "), ";")
                page = $3.by_city(from: "", limit: 2, after: page[page.len - 1])?
            end
        end
    end
end
TEXT
}
call() { # FOLDER ARGUMENTS...
    run run "$1/bank.jan" -- "${@:2}"
    expect_code 0
}
finds() { # FOLDER PAGES
    call "$1"
    expect_output "$2"
}
sql() {
    python3 -c 'import sqlite3, sys
print(*(row[0] for row in sqlite3.connect("bank.db").execute(sys.argv[1])))' "$1"
}
await_view() { # FOLDER ROWS
    "$janusc" run "$1/bank.jan" -- stay &
    until [ "$(sql 'SELECT owner || city FROM accounts ORDER BY city' 2>&1)" = "$2" ]; do :; done
    kill $! && wait $!
}
migrated='var cents: i64; migrate from 1 to 2 do cents = old.coins end'
version first '' Account 'var coins: i64'
version revised '@revision(2)' Account "$migrated"

# The first version cannot load a migrated row, so no backfill can have put that row in its index.
call first a 1
call first c 3
call revised b 2
call revised d 4
finds first 'a1 b2;c3 d4;'
finds revised 'a1 b2;c3 d4;'
await_view revised 'a1 b2 c3 d4'

version changed '@revision(2)' Account 'var coins: i64; migrate from 1 to 2 do city += "!" end'
run schema diff first/bank.jan changed/bank.jan
grep -q 'city: changes with the revision' output || fail "$called misses the migrated column"

# A field that a step reads with another type, and does not assign, gets its initial value.
version optional '' Account '@index var rank: ?i64'
version retyped '@revision(2)' Account '@index var rank: i64 := 5; var had_rank: bool
    migrate from 1 to 2 do let before: ?i64 = old.rank; had_rank = before != null end'
run schema diff optional/bank.jan retyped/bank.jan
grep -q 'rank: changes with the revision' output || fail "$called misses the retyped column"

# A renamed field without `@was` is refused although a step runs.
version renamed '@revision(2)' Account 'var balance: i64; migrate from 1 to 2 do end'
JANUS_STORE=renamed.db call first a 1
JANUS_STORE=renamed.db run run renamed/bank.jan -- a 2
expect_code 2 'does not fit its store' '@was("coins")'

# A deleted step may have changed any column.
version stepless '@revision(2)' Account 'var coins: i64'
run schema diff first/bank.jan stepless/bank.jan
grep -q 'city: changes with the revision' output || fail "$called trusts the column of an old row"

finish
