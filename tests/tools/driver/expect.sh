# Shared helpers, sourced by the tests of this folder with the path of janusc in $1. The test then
# runs in a new empty folder, and calls `finish` to exit with its result.

janusc=$1
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d) || exit 2
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
failures=0

# has_sanitizer [NAME]: tells whether janusc builds programs with this sanitizer, or with any.
has_sanitizer() { grep -qs "fsanitize=.*${1:-}" "${janusc%/*}"/../lib*/janus/toolchain.txt; }

# Prints the folder of the runtime's public headers in the build tree.
include_folder() { sed -n 's/^include //p' "${janusc%/*}"/../lib*/janus/toolchain.txt; }

# The timeout in seconds. It is generous, because janusc should finish quickly on any input. A
# sanitizer multiplies it, as in janus_time_limit().
limit=60
limit_factor=$(has_sanitizer && echo 5 || echo 1)

fail() {
    echo "FAILED: $1"
    failures=$((failures + 1))
}

# run WORDS...: calls janusc; leaves its streams in `output` and `error`, its exit code in $code.
run() {
    timeout $((limit * limit_factor)) "$janusc" "$@" >output 2>error
    code=$?
    called="janusc $(printf '%.60s ' "$@")"
}

# expect_code N [TEXT...]: expects the exit code N, and each TEXT in standard error.
expect_code() {
    local wanted=$1
    shift
    if [ "$code" != "$wanted" ]; then
        fail "$called: exit code $code instead of $wanted"
        head -c 2000 error
    fi
    for text in "$@"; do
        if ! grep -qF -- "$text" error; then
            fail "$called: standard error does not say: $text"
            head -c 2000 error
        fi
    done
    if [ "$(wc -c <error)" -gt 200000 ]; then
        fail "$called: more than 200 kB of messages"
    fi
}

expect_output() {
    if [ "$(cat output)" != "$1" ]; then
        fail "$called: standard output is not '$1' but:"
        head -c 2000 output
    fi
}

finish() {
    [ "$failures" = 0 ] && echo "all fine"
    [ "$failures" = 0 ]
    exit
}

# sql FILE STATEMENTS: changes an SQLite store behind the back of Janus.
sql() {
    python3 -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.argv[2])' "$@"
}
