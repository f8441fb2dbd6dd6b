#!/usr/bin/env bash
# `janusc test --upgrade-from` compares the outcomes of workflows that it hands over.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
limit=250

mkdir old new
sed '/^new|/d; s/^old|//' "$here/rehearsed_outcomes.txt" >old/shop.jan
sed '/^old|/d; s/^new|//' "$here/rehearsed_outcomes.txt" >new/shop.jan

# Each pattern may span several lines of one finding.
expect_report() {
    tr '\n' ' ' <output | sed -E 's/ +/ /g; s/(FAIL|accepted|note) /\n&/g' >findings
    for pattern in "$@"; do
        grep -qE -- "$pattern" findings || fail "$called: the report lacks $pattern: $(<output)"
    done
}
differs() { # WORKFLOW STEP WHAT_IT_DOES
    expect_report "^FAIL upgrade: $1[()]*, handed over at the step \"$2\".*with the handover, it $3"
}

run test --upgrade-from old --seeds 1 new/shop.jan
expect_code 1 'janusc: seed 1 of 1'
differs MovedPost wait '(posts [^}]*cents: -100[^}]*} to Bank[()]* ){2}posts'
differs NewJoin wait 'keeps waiting at the step "invoice"'
differs Retired charge '(sends [^}]*cents: 100[^}]*} to Bank[()]* ){2}returns'
differs Default wait 'asks BankMsg.Add \{ cents: 0'
differs Undone 'long wait' "asks BankMsg.Pin.*not shown.*--accept 'shop.Undone.long wait'"
differs Requested wait 'requests POST /charges'
! grep 4711 output || fail "the report shows a secret"
! grep -E 'Safe.*handed over' output || fail "a harmless edit is reported"
expect_report '^note in the old version, no test reaches these steps of shop.SafeSteps: "never"' \
    '^note the outcome of an upgrade at shop.SafeSignal.wait could not be compared'
! grep -E 'Safe(Steps|Amount|Retired|Loop).* could not be compared' output ||
    fail "a harmless edit has no verdict"

# The comparison of the schemas may ask for a review of any of these workflows.
accepted=()
for name in MovedPost NewJoin Retired Undone Requested Safe{Steps,Amount,Retired,Loop,Signal}; do
    accepted+=(--accept "shop.$name")
done
run test --upgrade-from old --seeds 1 "${accepted[@]}" --accept shop.Default.wait \
    --accept shop.Default.charge --accept no-rollback new/shop.jan
expect_code 0
expect_report '^accepted upgrade: MovedPost' '^accepted upgrade: Default'
! grep -E 'Safe.*handed over' output || fail "the rollback of a harmless edit is reported"
finish
