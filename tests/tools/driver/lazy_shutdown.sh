#!/usr/bin/env bash
# A grain that is stored only at its deactivation loses nothing when the shutdown stops an actor
# that its handler needs.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

cat >lazy.jan <<'TEXT'
message CounterMsg {
    Add,
    Get(Reply[i64]),
    Report { audit: ActorRef[AuditMsg], begun: Reply[void] },
}
message AuditMsg { Note }

actor Audit implements AuditMsg do
    receive do | Note => do end end
end

@persist(.interval(1.hours))
grain Counter implements CounterMsg do
    var count := 0
    receive do
        | Add => count += 1
        | Get(reply) => reply.send(count)
        | Report { audit, begun } => do
            begun.send()
            sleep(200.millis)
            audit.ask(.Note)?
        end
    end
end

func main() -> !void do
    println(Counter().ask(.Get, timeout: 1.minutes)?)
    Counter().ask(.Add, timeout: 1.minutes)?
    Counter().ask(.Report { audit: spawn Audit }, timeout: 1.minutes)?
end
TEXT
for count in 0 1; do
    run run --store lazy.db lazy.jan -- --shutdown 1m
    expect_code 0
    [[ $(<output) == "$count" ]] || fail "the count is $(<output) instead of $count"
done
finish
