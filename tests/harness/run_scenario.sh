#!/usr/bin/env bash
# run_scenario.sh --program EXECUTABLE WORD PROGRAM.jan: runs a program on real threads, and in the
# simulator with several seeds and with faults. Every run must print what the program's comments
# expect. WORD is passed as the executable's first argument.
#
# In addition to the comments that run_program.sh describes, a program may contain:
#   runs: real         do not run it in the simulator
#   runs: simulated    run it only in the simulator, because its output depends on timing
#   faults: none       inject no faults, for example because a deactivation would end a task
set -uo pipefail

executable=$2
word=$3
program=$4
harness=$(dirname "$0")
runs=$(sed -nE 's,^// runs: (.*)$,\1,p' "$program")

work=$(mktemp -d) || exit 2
trap 'rm -rf "$work"' EXIT
sed -nE 's,^// expect: ?(.*)$,\1,p' "$program" >"$work/wanted"

failed=0
if [ "$runs" != simulated ]; then
    bash "$harness/run_program.sh" "$@" || failed=1
fi
[ "$runs" = real ] && exit $failed

for seed in 1 2 3 4 5 6 7 8; do
    faults=none
    [ $seed -gt 4 ] && ! grep -qx '// faults: none' "$program" && faults=mild
    "$executable" "$word" --sim --seed $seed --faults $faults >"$work/all" 2>"$work/error"
    code=$?
    # Drop the last line, which the simulator prints and not the program.
    sed '$d' "$work/all" >"$work/output"
    if [ $code != 0 ] || ! cmp -s "$work/wanted" "$work/output"; then
        failed=1
        echo "seed $seed, faults $faults: exit code $code; wanted <, got >:"
        diff "$work/wanted" "$work/all"
        head -c 5000 "$work/error"
    fi
done
exit $failed
