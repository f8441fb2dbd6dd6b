#!/usr/bin/env bash
# A member of a large pool must not take more work than one of a small pool, whatever happens to it.
# Valgrind counts the instructions, which do not depend on the machine's load.
set -uo pipefail
# shellcheck source=expect.sh
. "$(dirname "$0")/expect.sh"
command -v valgrind >/dev/null && ! has_sanitizer || exit 77

cat >pool.jan <<'TEXT'
message SessionMsg { Ping, Leave }

actor Session implements SessionMsg do
    receive do
        | Ping => ()
        | Leave => self.stop()
    end
end

supervisor Empty do
    child Session, id: "session", kind: pool
end

supervisor Sessions do
    max_restarts: 1000000
    child Session, id: "session", kind: pool
    child Empty, id: "tree", kind: pool
end

// In each round, one member stays, one is restarted and then stopped, and one is a supervisor.
func main() -> !void do
    let sessions = Sessions.start()
    for round in 0..<args()[0].to_int()? do
        _ = sessions.start_child("session")
        let visitor = sessions.start_child("session")
        visitor.ask(.Leave)?
        let id = $"session#{3 * round + 1}"
        assert(sessions.child(id) == Some(visitor))
        sessions.stop_child(id)
        sessions.start_child("tree").stop()
    end
    sessions.stop()
end
TEXT
run build -o pool pool.jan
expect_code 0
# Valgrind 3.19 cannot read the debug information of recent versions of clang.
strip pool

instructions() {
    valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=counts -q \
        ./pool --workers 1 "$1" >&2 && sed -n 's/^summary: //p' counts
}

none=$(instructions 0) && small=$(instructions 100) && large=$(instructions 3000) || exit 1
small=$(((small - none) / 100)) large=$(((large - none) / 3000))
echo "instructions for a round: $small among 100, and $large among 3,000"
((large <= 2 * small)) || fail "the cost of a member grows with its pool"

finish
