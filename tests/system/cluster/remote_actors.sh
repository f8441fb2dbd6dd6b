#!/usr/bin/env bash
# Actors start on other nodes, and supervised children survive a killed and a drained node.
source "$(dirname "$0")/setting.sh"
program() {
    exec janusc run --store shop.db "$root/tests/system/cluster/remote_actors.jan" -- "$@"
}

join_node b program --serve --offers scanner
join_node a program
await has_said a "^spawned1@b"
await has_said a "herald 7@b"
await has_said a "cannot spawn Worker: there is no node 'z'"
await has_said a "nowhere is alive: false"
await has_said a "spawned scanner@b"
await has_said a "child2@b scanner@b"

# The worker restarts elsewhere, and the scanner waits for a capable node.
join_node c program --serve
end_node b KILL
await has_said a "child2@c scanner@none"
await has_said a "Scanner <[0-9]*> waits for a node"
join_node d program --serve --offers scanner
await has_said a "child2@c scanner@d"
await has_said a "member0@d"

# The supervisor has used up its restarts, so it would give up if a drain counted as a failure.
end_node c TERM
has_said c "child stops: .*migrated" || give_up "the drain has not stopped the child"
await has_said a "child2@d scanner@d"

kill -TERM "${process[a]}"
await has_said d "child stops: .*shutdown"
await has_said d "member stops: .*shutdown"
! has_said a "restart intensity" || give_up "the supervisor has given up"
end_node d TERM
