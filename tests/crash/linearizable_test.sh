#!/usr/bin/env bash
# Checks that the linearizability checker detects each kind of invalid history.
set -uo pipefail
failed=0

check() { # WANTED LINE...
    local said
    said=$(printf '%s .\n' "${@:2}" | awk -f "$(dirname "$0")/linearizable.awk")
    [[ "$said" == *"$1" ]] || { echo "'$said' instead of '$1'" && failed=1; }
}

a=("call append 0 7" "done append 0 7 1")
check 1 "${a[@]}" "call append 0 8" "call append 0 9" "has entry 0 7" "has entry 0 9"
check 2 "call append 0 8" "${a[@]}" "done append 0 8 2" "has entry 0 7" "has entry 0 8"
check "acknowledged and lost" "${a[@]}"
check "done twice" "${a[@]}" "has entry 0 7" "has entry 0 7"
check "never asked for" "${a[@]}" "has entry 0 7" "has entry 1 7"
check "in another place" "call append 0 8" "${a[@]}" "has entry 0 8" "has entry 0 7"
check "a stale answer" "${a[@]}" "call length 0 8" "done length 0 8 0" "has entry 0 7"
check "has seen what was lost" "call append 0 7" "call length 0 8" "done length 0 8 1"
check "before it began" "call length 0 8" "done length 0 8 1" "${a[@]}" "has entry 0 7"
exit $failed
