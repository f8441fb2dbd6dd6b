#!/usr/bin/env bash
# Tests that a turn which never ends, or which keeps growing a value, stays one actor's problem.
set -uo pipefail
. "$(dirname "$0")/../../tools/driver/expect.sh"
limit=250

cat >runaway.jan <<'TEXT'
message Msg { Run(String), Count(Reply[i64]) }

func page() -> String do "x".repeat(100).repeat(500) end

func spin(mut capacity: i64) -> i64 do
    while capacity < 5 do capacity *= 2 end
    capacity
end

func grow(how: String) -> i64 do
    var numbers: [i64]
    var text := "x"
    var map: HashMap[i64, i64]
    var i := 0
    while i >= 0 do
        i += 1
        match how do
            | "list" => numbers.push(i)
            | "text" => do text = $"{text}{text}" end
            | "map" => do map[i] = i end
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
    end
end

grain Table(id: i64) implements Msg do
    var count := 0
    receive do
        | Run(_) => println(spin(0))
        | Count(reply) => reply.send(count)
    end
end

actor Grower implements Msg do
    receive do
        | Run("task") => do nursery do spawn grow("list") end end
        | Run("field") => println((spawn Helper("text", "")).ask(.Count, timeout: 200000)?)
        | Run("hook") => println((spawn Helper("", "text")).ask(.Count, timeout: 200000)?)
        | Run("file") => println(fs.read("/dev/zero")?.len)
        | Run("process") => println(os.run("yes", [])?.code)
        | Run(how) => println(grow(how))
        | Count(reply) => reply.send(0)
    end
end

func main() -> !void do
    if args()[0] == "spin" do
        for id in 1..args()[1].to_int()? do
            Table(id).send(.Run("spin"))
            (spawn Helper("", "")).send(.Run("spin"))
        end
        sleep(1)
        println(Table(0).ask(.Count, timeout: 200000).is_ok)
        return
    end
    println((spawn Grower()).ask(.Run(args()[0]), timeout: 200000).is_ok)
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

limited=(run runaway.jan -- --store memory --memory-limit-mb 16)
for how in list text map huge join regex file process task field hook; do
    run "${limited[@]}" "$how"
    expect_code 0 "panic P006: out of memory: a value needs"
    expect_output false
done

run run runaway.jan -- --sim --seed 7 --memory-limit-mb 16 text
grep -q P006 output error || fail "a simulated value may grow without a limit"

finish
