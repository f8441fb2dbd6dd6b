#!/usr/bin/env bash
# run_program.sh JANUSC FIRST.jan [OTHER.jan...]: runs a program with `janusc run` and checks it.
# run_program.sh --program EXECUTABLE WORD FIRST.jan: checks a program that is already built, and
# passes WORD as its first argument.
#
# Comments (`//` or `#`) in the first file state the expectations:
#   expect: TEXT          the next line of standard output
#   expect-error: TEXT    a line of standard error contains this text
#   exit: N               the exit code (0 if not given)
#   arguments: WORDS      the arguments to pass after `--`
# JANUS_CXX and JANUS_CXXFLAGS choose the compiler and its flags.
set -uo pipefail

if [ "$1" = --program ]; then
    command=("$2" "$3")
    first=$4
else
    command=("$1" run "${@:2}" --)
    first=$2
fi

# expected KEY: prints the text of each `KEY:` comment in the program, one per line.
expected() {
    sed -nE "s,^[[:space:]]*(//|#) ?$1: ?(.*)$,\2,p" "$first"
}

work=$(mktemp -d) || exit 2
trap 'rm -rf "$work"' EXIT

arguments=$(expected arguments)
# The words of the comment are separate arguments.
# shellcheck disable=SC2086
"${command[@]}" $arguments \
    >"$work/output" 2>"$work/error"
code=$?

failed=0
expected expect >"$work/wanted"
if ! cmp -s "$work/wanted" "$work/output"; then
    failed=1
    echo "standard output differs (wanted <, got >):"
    diff "$work/wanted" "$work/output"
fi
wanted_code=$(expected exit)
if [ "$code" != "${wanted_code:-0}" ]; then
    failed=1
    echo "exit code $code instead of ${wanted_code:-0}"
fi
while IFS= read -r text; do
    if ! grep -qF -- "$text" "$work/error"; then
        failed=1
        echo "standard error does not say: $text"
    fi
done < <(expected expect-error)

if [ $failed != 0 ]; then
    echo "standard error:"
    head -c 20000 "$work/error"
fi
exit $failed
