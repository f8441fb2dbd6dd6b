#!/usr/bin/env bash
# `janusc test --sim --nodes`: a program whose references, links and monitors cross between nodes.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache
limit=250

cat >spread.jan <<'TEXT'
message ClerkMsg { Who(Reply[Pid]), Watch { other: ActorRef[ClerkMsg] }, Downs(Reply[[Pid]]) }
message OfficeMsg {
    Hire { boss: ActorRef[ClerkMsg], reply: Reply[ActorRef[ClerkMsg]] },
    Visit(Reply[i64]),
}

var visits_of_node := 0

actor Clerk implements ClerkMsg do
    var downs: [Pid] := []
    on_down(pid, reason) do downs.push(pid) end
    receive do
        | Who(reply) => do reply.send(self.id) end
        | Watch { other } => do monitor(other) end
        | Downs(reply) => do reply.send(downs) end
    end
end

grain Office(number: i64) implements OfficeMsg do
    var visits: i64 := 0
    receive do
        | Hire { boss, reply } => do
            let clerk = spawn Clerk
            clerk.send(.Watch { other: boss })
            monitor(boss)
            reply.send(clerk)
        end
        | Visit(reply) => do
            visits += 1
            visits_of_node += 1
            reply.send(visits)
        end
    end
end

actor Minder(office: ActorRef[OfficeMsg], clerk: ActorRef[ClerkMsg]) do
    on_start do
        trap_exits(true)
        monitor(office)
        link(office)
        link(clerk)
    end
end

test "each monitor fires once" do
    let boss = spawn Clerk
    var hired: [Pid] := []
    for number in 0..5 do
        let clerk = Office(number).ask(.Hire { boss: boss }) catch |e| do continue end
        assert((clerk.ask(.Who) ?? clerk.id) == clerk.id)
        spawn Minder(Office(number), clerk)
        boss.ask(.Watch { other: clerk })?
        hired.push(clerk.id)
        clerk.stop()
    end
    sleep(20000)
    let downs = boss.ask(.Downs)?
    assert(downs.len == hired.len and hired.all(|pid| downs.contains(pid)))
end

test "no answered visit is lost" do
    var seen := [0, 0, 0, 0, 0, 0]
    for round in 0..23 do
        let visits = Office(round % 6).ask(.Visit) catch |e| do continue end
        assert(visits > seen[round % 6])
        seen[round % 6] = visits
    end
    println("some were elsewhere: ", visits_of_node < seen.sum())
end
TEXT
run test --sim --nodes 3 --seeds 40 --faults mild,crash spread.jan
expect_code 0
first=$(cat output)
[[ "$first" == "40 seeds passed"* ]] || fail "$first"
run test --sim --nodes 3 --seeds 40 --faults mild,crash spread.jan
expect_output "$first"
run test --sim --nodes 3 --seed 1 spread.jan
grep -q 'some were elsewhere: true' output || fail "the nodes share a variable: $(cat output)"

run test --sim --nodes 3 --seeds 3 --faults yield,wake,late "$here/cluster.jan"
expect_code 0
[[ "$(cat output)" == "3 seeds passed"* ]] || fail "$(cat output)"

for program in rebalancing groups; do
    run test --sim --nodes 3 --seeds 3 --faults yield,wake,late "$here/$program.jan"
    expect_code 0
    [[ "$(cat output)" == "3 seeds passed"* ]] || fail "$(cat output)"
done

finish
