#!/usr/bin/env bash
# Checks that a program behaves the same in every build mode, and that its panics and backtraces
# name the same lines.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache
limit=250

cat >fall.jan <<'TEXT'
message PickMsg { Pick { at: i64, reply: Reply[i64] } }
func pick(at: i64) -> i64 do
    return [1, 2][at]
end
actor Picker implements PickMsg do
    receive do
        | Pick { at, reply } => do reply.send(pick(at)) end
    end
end
func main() do
    let picker = spawn Picker
    println(picker.ask(.Pick { at: 1 }), " ", picker.ask(.Pick { at: 5 }), " ",
        "ab".index_of("b"))
end
TEXT
check() {
    run run fall.jan "$@"
    expect_code 0 'length 2 at fall.jan:3' 'at fall::pick (fall.jan:3)' \
        'on_Pick (fall.jan:7)'
    expect_output 'Ok(2) Err(ActorCrashed) Some(1)'
    ! grep -E 'warning|\.hpp|\.h:' error || fail "$called shows more than the program"
}
check
check --release
JANUS_CXX=g++ check

finish
