#!/usr/bin/env bash
# Runs versions of one program alternately on one store: upgrades, rollbacks and a renamed grain.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache JANUS_STORE=club.db

version() { # FOLDER ANNOTATIONS GRAIN FIELD MORE
    mkdir "$1"
    cat >"$1/club.jan" <<TEXT
message CardMsg { Add(Reply[i64]), Forget }
$2
grain $3(name: String) implements CardMsg with Storage do
    var $4: i64 := 0
    $5
    receive do
        | Add(reply) => do
            $4 += 1
            reply.send($4)
        end
        | Forget => erase()
    end
end
func main() -> !void do
    match args() do
        | ["add", name] => println($3(name).ask(.Add)?)
        | ["forget", name] => $3(name).ask(.Forget)?
        | _ => println($3.all(limit: 3)?, $3.all(after: "c", limit: null)?)
    end
end
TEXT
}
expect_run() { # FOLDER OUTPUT ARGUMENTS...
    run run "$1/club.jan" -- "${@:3}"
    expect_output "$2"
}
version first '' Card coins ''
version bonus '@revision(2)' Card coins 'migrate from 1 to 2 do coins = 100 + old.coins end'
version points '@revision(2)' Card points 'migrate from 1 to 2 do points = old.coins end'
version renamed '@name("club.Card")' Pass coins ''

# A schema migration step runs only once, even if the former version writes in between.
expect_run first 1 add a
expect_run bonus 102 add a
expect_run first 103 add a
expect_run bonus 104 add a

# A row is refused, and stays as it is, while the step that it needs is deleted.
version stepless '@revision(2)' Card coins 'var level := 1'
expect_run first 1 add dormant
expect_run stepless '' add dormant
expect_code 1 'no step leads on from revision 1'
run schema diff first/club.jan stepless/club.jan --store club.db
grep -q 'error: club.Card: cannot read 1 row' output || fail "$called finds no row: $(cat output)"
expect_run stepless 105 add a
expect_run bonus 102 add dormant

# The same holds in a store that has never seen the step.
export JANUS_STORE=raised.db
expect_run first 1 add a
expect_run stepless '' add a
expect_code 1 'no step leads on from revision 1'
run schema diff first/club.jan stepless/club.jan
grep -q 'error: club.Card: cannot read a state' output || fail "$called accepts it: $(cat output)"
expect_run first 2 add a

# A step keeps the fields that it does not mention.
version counted '@ignores("coins")' Card visits ''
expect_run counted 1 add b
expect_run first 1 add b
expect_run bonus 102 add b
expect_run counted 2 add b

# A field that a schema migration has removed is not reset by a rollback; the row is refused.
export JANUS_STORE=points.db
expect_run first 1 add b
expect_run points 2 add b
expect_run first '' add b
expect_code 1 'is of revision 2, which has no `coins`'
expect_run points 3 add b
run schema diff first/club.jan points/club.jan
grep -q "the old version refuses" output || fail "$called is silent about a rollback: $(cat output)"

# The same holds for a field that belongs to the elements of an empty list.
version euros '' Card coins 'var lines: [Line]'
version cents '@revision(2)' Card coins 'var lines: [Line]; migrate from 1 to 2 do end'
echo 'struct Line { euros: i64, parts: [Line] }' >>euros/club.jan
echo 'struct Line { cents: i64, parts: [Line] }' >>cents/club.jan
export JANUS_STORE=lists.db
expect_run cents 1 add a
expect_run euros '' add a
expect_code 1 'is of revision 2, which has no `lines.euros`'

# A renamed grain lists the grains of its stored name, and those that it erases stay erased.
export JANUS_STORE=names.db
for name in a c d e; do expect_run first 1 add $name; done
expect_run renamed 1 add b
expect_run renamed 2 add d
expect_run renamed '' forget a
expect_run renamed '["b", "c", "d"]["d", "e"]'
run state dump
cp output dump
export JANUS_STORE=copy.db
run state restore dump
expect_run renamed '["b", "c", "d"]["d", "e"]'
expect_run renamed 1 add a
expect_run renamed 3 add d

# The former version continues from there, and a dump includes what it writes.
export JANUS_STORE=names.db
expect_run first 3 add d
expect_run first 1 add a
run state dump
cp output dump
export JANUS_STORE=second_copy.db
run state restore dump
expect_run first 2 add a
expect_run first 2 add b

finish
