#!/usr/bin/env bash
# Follows each piece of advice that `schema diff` gives for a workflow, and checks what the running
# instances then do. It also releases repairs of steps that are stuck or retrying.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
limit=250

for version in o f n; do
    mkdir $version
    sed -E "/^[ofn ]{3}\|/{/^[ofn ]*$version/!d; s/^.{4}//}" "$here/workflow_advice.jan" \
        >$version/shop.jan
done
mapfile -t names < <(sed -nE 's/^ +\| "(.*)" => do$/\1/p' o/shop.jan)
run run --store shop.db o/shop.jan -- start "${names[@]}"
expect_code 0
! grep W0080 error || fail "an errdefer is blamed for an error in another arm"

run schema diff --store shop.db o/shop.jan f/shop.jan
expect_code 1
advises() { grep -qE "^error: shop.Order.$1: .*$2" output || fail "no advice for $1: $(<output)"; }
retire='`if step.retired do OLD else NEW end`'
advises charge "$retire"
advises pay '@was\(step: "pay"\)'
advises review 'keep it under `if step.retired'
advises undo 'mark that `@retired`'
advises free "$retire"
advises credit 'keep the old block as `@retired`'
advises frame.cost 'write @was'
advises frame.quote.quoted 'write @was'
advises frame.tax 'set it after the step'
advises frame.code 'another name'
advises frame.for.box.index 'write @was'
advises frame.for._.index "$retire"
advises unlocked 'keep that exit after a retired step'
advises approved "$retire"
advises signalled 'set the field in the arm for a new message'

run schema diff --store shop.db o/shop.jan n/shop.jan
expect_code 0
run run --store shop.db n/shop.jan -- finish "${names[@]}"
expect_code 0
expect_output 'changed result: true old
renamed step: true paid, receipt
removed step: true done
removed compensation: false undone
moved compensation: false freed
changed compensation: false debit 1, credit 1
renamed variable: true cost 200
moved variable: true quoted 101
new variable: true tax 20
changed type: true code c101
renamed loop: true box 1, box 2
new loop: true done
removed exit: true
moved post: true debit
unset field: true confirmed
repaired message: false sorry, paid 100
repaired attempts: false again
repaired timeout: true in time
repaired deadline: false'
! grep -q 'without a proof' error || fail "a proven change was logged: $(<error)"
! grep -q 'Nothing is stored' error || fail "a removed variable was logged: $(<error)"
finish
