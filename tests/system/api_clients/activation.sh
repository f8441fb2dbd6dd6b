#!/usr/bin/env bash
# activation.sh JANUSC: the runtime may run `on_authorize` on an object that is not an active grain,
# but only if the compiler has found that to be safe.
set -uo pipefail
janusc=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

failed=0
expect() { # yes|no MEMBERS [CONDITION]
    cat >"$work/room.jan" <<JANUS
message RoomMsg { Load }
actor Helper do end
var admin := "ann"
@expose(calls: [.Load])
grain Room(name: String) implements RoomMsg do
    var owner: String
    $2
    on_authorize(caller) do caller.id == ${3:-owner} end
    receive do | Load => owner = name end
end
JANUS
    local code found=no
    code=$("$janusc" emit -Wno-W0009 -Wno-W0090 "$work/room.jan") || failed=1
    [[ $code == *"authorizes_after_activation = true"* ]] && found=yes
    [[ $found == "$1" ]] || { echo "expected $1 for: $2 ${3:-}" && failed=1; }
}

expect no 'var visits := 0; on_activate do visits += 1 end'
expect no 'var created := now(); on_activate do self.send(.Load) end' name
expect yes 'on_activate do owner = name end'
expect yes 'on_activate do self.send(.Load) end'
expect yes '@transient let helper = spawn Helper'
expect yes '' admin
exit "$failed"
