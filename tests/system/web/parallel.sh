#!/usr/bin/env bash
# parallel.sh JANUSC: a wrapped handler runs in parallel exactly if none of its parts shares a
# variable.
set -euo pipefail
janusc=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

expect() { # PARALLEL_SERVERS HANDLER WRAPPER
    cat >main.jan <<TEXT
func main() -> !void do
    var status := 200
    http.serve(80, http.cors(http.wrap($2, $3), ["*"]))?
    status += 1
    println(status)
end
TEXT
    "$janusc" compile main.jan --out-dir out
    [[ $(cat out/*.cpp | grep -c in_parallel) == "$1" ]] || { echo "wrong for: $*" && exit 1; }
}
expect 1 '|_| http.response(200)' '|request, next| next(request)'
expect 0 '|_| http.response(status)' '|request, next| next(request)'
expect 0 '|_| http.response(200)' '|_, _| http.response(status)'
