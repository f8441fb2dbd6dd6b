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

# Every janus.toml is followed, and so is what it names, even while that is missing.
mkdir geo
save main.jan $'import geo\nprintln("side ", side())'
save geo/geo.jan 'extern func side() -> i32'
project=$'[project]\nentry = "main.jan"\n'
package=$'[package]\nname = "geo"\nentry = "geo.jan"\n'
save janus.toml "$project"
watch run
await S4001
save janus.toml "$project"$'[dependencies]\ngeo = { path = "geo" }'
await 'is not a package'
save geo/janus.toml "$package"
await 'the symbol `side`'
save geo/janus.toml "$package"'sources = ["side.c"]'
await 'there is no file'
save geo/side.c $'#include "side.h"\nint side(void) { return SIDE; }'
await "'side.h' was not found"
for value in 1 2; do
    save geo/side.h "#define SIDE $value"
    await "side $value"
done
kill $watcher
wait

finish
