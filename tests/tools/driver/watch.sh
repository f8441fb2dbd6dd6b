#!/usr/bin/env bash
# Tests `--watch`: each save restarts the program, and a compile error leaves the old one running.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache
limit=250

watch() {
    rm -f said && mkfifo said
    "$janusc" "$@" --watch >said 2>&1 &
    watcher=$!
    exec 3<said
}

# Reads up to a line that contains the text, and leaves the preceding lines in $before.
await() {
    local line
    before=""
    while IFS= read -r -t 100 -u 3 line; do
        [[ "$line" != *"$1"* ]] || return 0
        before+="$line;"
    done
    fail "never said '$1', only: $before"
    kill -9 $watcher
    finish
}

save() { echo "$2" >draft && mv draft "$1"; }

cat >main.jan <<'TEXT'
import words
func main() do
    defer println("down ", word())
    println("up ", word())
    cluster.run()
end
TEXT
watch run main.jan
await 'waiting for a change'
save words.jan 'pub func word() -> String do "one" end'
await 'up one'
save words.jan 'pub func word() -> String do two end'
await 'the old program is still running'
[[ "$before" == *S0001* && "$before" != *down* ]] || fail "after a mistake: $before"
save words.jan 'pub func word() -> String do "two" end'
await 'down one'
await 'up two'
kill $watcher
await 'down two'
wait $watcher || fail "janusc ends with exit code $?"

save sums.jan 'test "sum" do assert(1 + 1 == 3) end'
printf '[project]\nentry = "sums.jan"\n' >janus.toml
watch test
await '0 passed, 1 failed'
await 'ended (exit code 1)'
save sums.jan 'test "sum" do assert(1 + 1 == 2) end'
await '1 passed, 0 failed'
save added.jan 'test "added" do end'
await '2 passed, 0 failed'
kill $watcher
wait

finish
