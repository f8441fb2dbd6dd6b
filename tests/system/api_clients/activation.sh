#!/usr/bin/env bash
# activation.sh JANUSC: the runtime may run `on_authorize` on an object that is not an active grain,
# but only if the compiler has found that to be safe. Otherwise the compiler must warn.
set -uo pipefail
janusc=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

failed=0
expect() { # yes|no MEMBERS [CONDITION]
    cat >"$work/room.jan" <<JANUS
message RoomMsg { Load, Tick }
message HubMsg { Register { name: String } }
@persist(.turn)
grain Hub implements HubMsg do receive do | Register { name } => println(name) end end
actor Helper do end
var admin := "ann"
@expose(calls: [.Load])
grain Room(name: String) implements RoomMsg do
    var owner: String
    $2
    on_authorize(caller) do caller.id == ${3:-owner} end
    receive do
        | Load => owner = name
        | Tick => self.send_after(50, .Tick)
    end
end
JANUS
    local found=no
    if ! "$janusc" check -Wno-W0009 "$work/room.jan" 2>"$work/log"; then
        found=$(grep -o 'error\[[A-Z0-9]*' "$work/log" | sort -u)
    fi
    [[ ${found/error\[S8004/yes} == "$1" ]] || { echo "expected $1 for: $2 ${3:-}" && failed=1; }
}

expect no 'var visits := 0; on_activate do visits += 1 end'
expect no 'var created := now(); on_activate do self.send(.Load) end' name
expect no 'on_activate do Hub().post(.Register { name: name }) end'
expect no 'on_activate do Hub().send(.Register { name: name }); self.send(.Tick) end'
expect no 'on_activate do self.remind("tidy", after: 5000) end; on_reminder do owner = "" end'
expect no 'on_deactivate do admin = name end'
expect no '@transient let node = cluster.here(); let goal = args().len'
expect yes 'on_activate do owner = name end'
expect yes 'func load() do owner = name end; on_start do load() end'
expect yes 'on_activate do let me = self; me.send(.Load) end'
expect yes 'on_activate do Room(name).post(.Load) end'
expect yes '@transient var ready := ""; func load() do ready = "a" end
    on_activate do _ = async load() end' ready
expect yes 'var guests: [String]; on_activate do guests.push(name) end' \
    'name or ["a"].any(|one| guests.contains(one))'
expect yes 'on_activate do self.send(.Load) end'
expect yes '@transient let helper = spawn Helper'
expect yes '' admin
exit "$failed"
