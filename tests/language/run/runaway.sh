#!/usr/bin/env bash
# Tests that a turn which never ends, or which keeps growing a value, stays one actor's problem.
set -uo pipefail
. "$(dirname "$0")/../../tools/driver/expect.sh"
limit=250

cat >runaway.jan <<'TEXT'
enum Chain { End, Link { next: Chain } }
message Msg { Run(String), Keep(String), Drop(String), Count(Reply[i64]) }

func page() -> String do "x".repeat(100).repeat(500) end

func spin(mut capacity: i64) -> i64 do
    while capacity < 5 do capacity *= 2 end
    capacity
end

func grow(how: String) -> i64 do
    var numbers: [i64]
    var text := "x"
    var map: HashMap[i64, i64]
    var sorted: SortedMap[i64, i64] = {}
    var deque: Deque[i64] = Deque.new()
    var chain := Chain.End
    var call: fn() -> i64 = || 0
    var i := 0
    while i >= 0 do
        i += 1
        match how do
            | "list" => numbers.push(i)
            | "text" => do text = $"{text}{text}" end
            | "map" => do map[i] = i end
            | "sorted" => do sorted[i] = i end
            | "deque" => deque.push(i)
            | "nodes" => do chain = Chain.Link { next: chain } end
            | "closures" => do
                let inner = call
                call = || inner() + 1
              end
            | "huge" => do text = page().repeat(1000000) end
            | "join" => do text = "x".repeat(100000).split("").join(page().repeat(20)) end
            | "regex" => do
                text = regex.compile("x").unwrap().replace(page(), page().repeat(20))
              end
            | _ => return 0
        end
    end
    i
end

actor Helper(field: String, hook: String) implements Msg do
    var count := grow(field)
    on_start do count += grow(hook) end
    receive do
        | Run(_) => println(spin(0))
        | Count(reply) => reply.send(count)
        | _ => do end
    end
end

grain Table(id: i64) implements Msg do
    var pages: [String]
    receive do
        | Run("spin") => println(spin(0))
        | Run("state") => do while true do pages.push(page()) end end
        | Run("waits") => do
            var kept: [String]
            while true do
                kept.push(page())
                Table(-1).ask(.Count)?
            end
          end
        | Run("task") => do nursery do spawn grow("list") end end
        | Run("field") => println((spawn Helper("text", "")).ask(.Count, timeout: 200000)?)
        | Run("hook") => println((spawn Helper("", "text")).ask(.Count, timeout: 200000)?)
        | Run("held") => flood_without_yield(spawn Sink())
        | Run("link") => do
            let sink = spawn Sink()
            while true do link(sink) end
          end
        | Run("file") => println(fs.read("/dev/zero")?.len)
        | Run("process") => println(os.run("yes", [])?.code)
        | Run("churn") => do for _ in 1..2000 do assert(page().len > 0) end end
        | Run("pass") => do for _ in 1..2000 do Table(-1).ask(.Drop(page()))? end end
        | Run(how) => println(grow(how))
        | Keep(text) => pages.push(text.repeat(20))
        | Drop(_) => do end
        | Count(reply) => reply.send(pages.len)
    end
end

message NoteMsg { Note, Quit(Reply[i64]), Block, Wait(Channel[i64]) }

@mailbox(policy: .unbounded)
actor Sink implements NoteMsg do
    receive do
        | Note => do end
        | Quit(reply) => do
            reply.send(0)
            self.stop()
          end
        | Block => sleep(200000)
        | Wait(gate) => do for _ in gate do end end
    end
end

func notify(sink: ActorRef[NoteMsg]) do sink.send(.Note) end
func flood_without_yield(sink: ActorRef[NoteMsg]) do while true do sink.send(.Note) end end

// Creates objects of the runtime, and no values.
actor Creator implements Msg do
    receive do
        | Run("spawn") => do while true do _ = spawn Sink() end end
        | Run("async") => do while true do _ = async sleep(200000) end end
        | Run("nursery") => do nursery do while true do spawn sleep(200000) end end end
        | Run("timer") => do while true do _ = self.send_after(200000, .Drop("")) end end
        | Run("self") => do while true do self.send(.Drop("")) end end
        | Run("monitor") => do
            let sink = spawn Sink()
            while true do monitor(sink) end
          end
        | Run("unbounded") => do
            let sink = spawn Sink()
            sink.send(.Block)
            while true do notify(sink) end
          end
        | Run("no_yield") => do
            let sink = spawn Sink()
            sink.send(.Block)
            flood_without_yield(sink)
          end
        | Run("try_send") => do
            let sink = spawn Sink()
            sink.send(.Block)
            while true do _ = sink.try_send(.Note) end
          end
        | Run("in_task") => do
            let sink = spawn Sink()
            sink.send(.Block)
            await async flood(sink)
          end
        | Run("harmless") => do
            // Each kind of object would exceed the limit if its charges did not end.
            for _ in 1..12000 do
                let sink = spawn Sink()
                _ = await async sink.ask(.Quit, timeout: 200000)
            end
            let sink = spawn Sink()
            for _ in 1..40000 do
                sink.send_after(200000, .Note).cancel()
                monitor(sink)
                demonitor(sink)
            end
            for _ in 1..4 do
                let blocked = spawn Sink()
                let gate = Channel[i64].new(1)
                blocked.send(.Wait(gate))
                for _ in 1..55000 do blocked.send(.Note) end
                gate.close()
                blocked.ask(.Quit, timeout: 200000)?
            end
          end
        | _ => do end
    end
end

async func flood(sink: ActorRef[NoteMsg]) do while true do sink.send(.Note) end end

func main() -> !void do
    if args()[0] == "create" do
        println((spawn Creator()).ask(.Run(args()[1]), timeout: 200000).is_ok)
        println(Table(0).ask(.Count, timeout: 200000)?)
        return
    end
    if args()[0] == "spin" do
        for id in 1..args()[1].to_int()? do
            Table(id).send(.Run("spin"))
            (spawn Helper("", "")).send(.Run("spin"))
        end
        sleep(1)
        println(Table(0).ask(.Keep("x"), timeout: 200000).is_ok)
        return
    end
    // The state outgrows the limit of one turn, and is loaded again after the crash.
    for _ in 1..6 do Table(0).ask(.Keep(page()), timeout: 200000)? end
    var id := 0
    for how in args() do
        Table(id).send(.Run(how))
        id += 1
    end
    for other in 1..<id do Table(other).ask(.Count, timeout: 200000)? end
    println(Table(0).ask(.Count, timeout: 200000)?)
end
TEXT

run run runaway.jan -- --store memory --workers 1 --shutdown 1s spin 40
expect_code 0 "stuck: "
expect_output true

if grep -qs '^Seccomp:' /proc/self/status; then
    timeout $limit python3 "$here/../../harness/without_membarrier.py" "$janusc" run runaway.jan \
        -- --store memory --workers 1 --shutdown 1s spin 2 >output 2>error
    expect_output true
fi

# C++ lets an optimiser assume that a loop without side effects ends.
cat >optimised.jan <<'TEXT'
func spin(mut capacity: i64) -> i64 do
    while capacity < 5 do capacity *= 2 end
    capacity
end
message Msg { Spin }
actor Spinner implements Msg do receive do | Spin => println(spin(0)) end end
func main() do println((spawn Spinner()).ask(.Spin, timeout: 100) == Err(AskError.Timeout)) end
TEXT
run run --release optimised.jan -- --shutdown 1s
expect_code 0 "stuck: "
expect_output true

limited=(run runaway.jan -- --store memory --turn-memory-mb 4)
for how in list text map sorted deque nodes closures huge join regex file process waits task \
    field hook held link; do
    run "${limited[@]}" nothing "$how"
    expect_code 0 "panic P006: out of memory: this turn needs"
    expect_output $'0\n6'
done

run "${limited[@]}" state list map text
expect_code 0 "crash: Table("{0,1,2,3}")"
expect_output 6

run "${limited[@]}" churn pass
expect_code 0
expect_output 6
! grep P006 error || fail "memory that has been freed counts against a turn"

for how in spawn async nursery timer self monitor unbounded no_yield try_send in_task; do
    run "${limited[@]}" --shutdown 100ms create "$how"
    expect_code 0 "panic P006: out of memory: this turn needs"
    expect_output $'false\n0'
done

run "${limited[@]}" create harmless
expect_code 0
expect_output $'true\n0'

run run runaway.jan -- --sim --seed 7 --turn-memory-mb 4 create self
grep -q P006 output error || fail "a simulated turn may send without a limit"

run run runaway.jan -- --sim --seed 7 --turn-memory-mb 4 nothing nodes
grep -q P006 output error || fail "a simulated turn may grow without a limit"

finish
