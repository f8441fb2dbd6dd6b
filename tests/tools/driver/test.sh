#!/usr/bin/env bash
# Tests `janusc test`: it runs the test blocks, prints a line for each, and locates failures.
set -uo pipefail
. "$(dirname "$0")/expect.sh"
export JANUS_CACHE_DIR=$work/cache
limit=250

cat >sums.jan <<'TEXT'
error CalcError { DivByZero }
func divide(a: i64, b: i64) -> i64 ! CalcError do
    fail CalcError.DivByZero when b == 0
    return a / b
end
message Count { up, read(Reply[i64]) }
actor Tally implements Count do
    var n: i64 := 0
    receive do
        | up => do n += 1 end
        | read(reply) => do reply.send(n) end
    end
end
func main() do println("main") end

test "division" do
    assert(divide(6, 3)? == 2)
end
test "actors answer" do
    let tally = spawn Tally()
    tally.send(.up)
    assert(tally.ask(.read)? == 1)
    println("counted with ", args())
end
TEXT
cat >wrong.jan <<'TEXT'
test "both sides" do
    let words = ["a", "b"]
    assert(words.len + 1 == 2)
end
test "an error escapes" do
    assert(divide(1, 0)? == 1)
end
test "out of bounds" do
    println([1][3])
end
test "a condition" do
    assert([1].is_empty, "empty list")
end
test "too large" do println(zero_bytes(i64.MAX).len) end
TEXT

run test sums.jan
expect_code 0
expect_output "ok    division
counted with []
ok    actors answer
2 passed, 0 failed"

run test sums.jan wrong.jan
expect_code 1
expect_output 'ok    division
counted with []
ok    actors answer
FAIL  both sides (wrong.jan:1)
    assertion failed: words.len + 1 == 2
    left:  3
    right: 2
    at wrong.jan:3
FAIL  an error escapes (wrong.jan:5)
    error '"'DivByZero'"'
    at sums.jan:3
FAIL  out of bounds (wrong.jan:8)
    index 3 out of bounds for length 1
    at wrong.jan:9
FAIL  a condition (wrong.jan:11)
    empty list
    at wrong.jan:12
FAIL  too large (wrong.jan:14)
    out of memory
    at wrong.jan:14
2 passed, 5 failed'

run test sums.jan --filter actors -- --workers 1 -- one two
expect_code 0
expect_output 'counted with ["one", "two"]
ok    actors answer
1 passed, 0 failed, 1 filtered out'

for mode in '' --sim; do
    run test sums.jan --filter actros $mode
    expect_code 1 "no test has 'actros' in its name"
done

# Outside of test mode, `test` blocks are ignored.
run run sums.jan
expect_code 0
expect_output "main"

echo 'func main() do println(1) end' >none.jan
run test none.jan
expect_code 1 "nothing to test: there is no \`test \"name\" do … end\` in 'none.jan'"

# `check` also checks `test` blocks.
printf 'test "t" do\n    println(nothing)\nend\n' >mistake.jan
run check mistake.jan
expect_code 1 'undefined identifier `nothing`'

# An error that the runtime creates is reported at the line of the program that spawned its task.
cat >door.jan <<'TEXT'
message DoorMsg { Open(Reply[i64]) }
actor Door implements DoorMsg do
    receive do | Open(reply) => panic("stuck") end
end
test "an ask as a task" do
    let door = spawn Door
    nursery do
        spawn door.ask(.Open)
    end
end
test "a library function as a task" do
    nursery do
        spawn fs.read("no such file")
    end
end
TEXT
run test door.jan
for line in 8 13; do
    grep -q "at door.jan:$line" output || fail "no failure is reported at door.jan:$line"
done

# `emit` and `compile` can write the same test program, for use in other build systems.
run emit --no-line --tests sums.jan
expect_code 0
grep -q 'return janus::run_tests(argc, argv, "sums", &sums::main_);' output ||
    fail "emit --tests has no run_tests"
run emit --no-line sums.jan
grep -q 'test' output && fail "tests without --tests"

# A C++ function may do anything, so its author must declare whether a simulation may call it.
cat >foreign.jan <<'TEXT'
use cpp "cmath"
extern func cube_root(x: f64) -> f64 = "std::cbrt"
extern func square_root(x: f64) -> f64 = "std::sqrt"
test "a function of C++" do
    assert(cube_root(8.0) == square_root(4.0))
end
TEXT
run test --sim --seeds 3 foreign.jan
expect_code 2 'these functions are not marked `@simulable`: std::cbrt, std::sqrt'
sed 's/^extern/@simulable extern/' foreign.jan >simulable.jan
# Numbers are decimal, whatever CLI11 would make of them.
run test --sim --seed 010 simulable.jan
grep -q '^seed 10 passed' output || fail "$called: $(cat output)"
run test simulable.jan -- --workers 010 --print-config
grep -q '^workers = 10 ' output || fail "$called: $(grep workers output)"
for words in '--seeds 0,5' '--seeds 0x10' '--seed -1' '--seed 18446744073709551616' '--nodes +2'; do
    run test --sim simulable.jan -- "${words/ /=}"
    expect_code 2 "'${words#* }' is not a whole number"
done
run test --sim --seeds 3 --faults all simulable.jan
expect_code 0
run test --sim --faults sleepy simulable.jan
expect_code 2 "'sleepy' is not a kind of fault; write all, mild, none, or some of yield,wake,late"

# Tests take a store or a cluster only from their command line, also if they run without janusc.
cat >bank.jan <<'TEXT'
message AccountMsg { Deposit(Reply[i64]) }
grain Account implements AccountMsg do
    var coins: i64
    receive do
        | Deposit(reply) => do
            coins += 1
            reply.send(coins)
        end
    end
end
test "a new account" do assert(Account().ask(.Deposit)? == 1) end
TEXT
printf 'store = "live.db"\ncluster = "live"\nserve = true\n' >janus.toml
JANUS_STORE=live.db JANUS_CLUSTER=live run test bank.jan
expect_code 0
rm janus.toml
run test --no-run bank.jan
for variable in JANUS_STORE=live.db XDG_STATE_HOME="$PWD/live.state"; do
    env "$variable" "$(cat output)" >alone || fail "the tests fail with $variable"
done
! compgen -G 'live.*' || fail "the tests have opened a live store"
for wanted in 0 1; do
    run test --store named.db bank.jan
    expect_code $wanted
done

# In a project, the tests of all modules run, including those of modules that nothing imports.
mkdir -p project/{src/deep,tests,other,.hidden} && cd project || exit 2
printf '[project]\nentry = "src/main.jan"\n' | tee other/janus.toml >janus.toml
printf 'import sums\nfunc main() do end\ntest "entry" do end\n' >src/main.jan
printf 'func two() -> i64 do 3 end\ntest "imported" do assert(two() == 2) end\n' >src/sums.jan
echo 'test "foreign" do nonsense end' | tee other/skipped.jan >.hidden/skipped.jan
echo 'println("a script, and not a test ", "")' >src/script.jan
run test
expect_code 1
grep -q '^FAIL  imported (src/sums.jan:2)' output || fail "$called: $(cat output)"
run test --sim --seeds 1
grep -qx 'to reproduce: janusc test --sim --seed 1 --filter imported' output ||
    fail "$called: $(cat output)"
printf 'import sums\ntest "apart" do assert(two() == 3) end\n' |
    tee tests/main.jan >src/deep/unused.jan
run test --filter apart
expect_code 0
expect_output 'ok    apart
ok    apart
2 passed, 0 failed, 2 filtered out'
for text in 'test "unfinished" do assert(' '/* test "hidden" do end' 'test untitled do end' \
    'tset "misspelled" do end' 'func test_it() do nonsense() end'; do
    echo "$text" >tests/broken.jan
    run check
    expect_code 1 tests/broken.jan
done
for file in src/main.jan tests/main.jan src/deep/unused.jan; do
    run check "$file"
    expect_code 0
done

finish
