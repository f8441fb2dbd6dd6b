#!/usr/bin/env bash
# An importer that would change the C++ of a separately translated module is refused (S2031), and
# following the hint makes it compile.
. "$(dirname "$0")/expect.sh"

# expect_refusal TEXT...: the program is valid, but not when its modules are translated separately.
expect_refusal() {
    run check main.jan
    expect_code 0
    run compile main.jan --out-dir out --tests
    expect_code 1 'error[S2031]' library.jan "$@"
}

# expect_repair SED-SCRIPT: both modules compile after this edit.
expect_repair() {
    sed -i "$1" library.jan main.jan
    for module in library main; do
        run compile $module.jan --out-dir out
        expect_code 0
    done
}

cat >main.jan <<'JAN'
import library
struct Memory { count: i64 }
impl Store for Memory { func put(self) do self.count += 1 end }
func main() do
    var memory := Memory { count: 0 }
    fill(memory)
end
JAN
for signature in '[S: Store](store: S)' '(store: &dyn Store)'; do
    cat >library.jan <<JAN
trait Store { func put(self) }
func fill$signature do var copy := store; copy.put() end
JAN
    expect_refusal 'an impl of `put` changes `self`' 'func put(&mut self)'
    run compile main.jan --with library.jan --out-dir out
    expect_code 0
    expect_repair '/^trait/s/put(self)/put(\&mut self)/'
done

# The impl and its caller do not import each other, so only their common importer can tell.
echo 'trait Store { func put(self) }' >store.jan
sed -i 's/^trait.*/import store/' library.jan
sed -n 's/library/store/; 1,3p' main.jan >memory.jan
sed -i '2s/.*/import memory/; 3d' main.jan
expect_refusal 'an impl of `put` changes `self`'

cat >library.jan <<'JAN'
func edit[T](items: &mut [T], change: fn([]T)) do change(items) end
JAN
cat >main.jan <<'JAN'
import library
func clear(numbers: []i64) do numbers[0] = 0 end
func main() do var numbers := [1]; edit(&mut numbers, clear) end
JAN
expect_refusal 'the callee writes through this argument'
expect_repair 's/\[\]\(T\|i64\)/\&mut [\1]/; s/change(items)/change(\&mut items)/'

cat >library.jan <<'JAN'
func add[T](items: &mut [T], item: T) do items.push(item); items.push(item) end
JAN
cat >main.jan <<'JAN'
import library
trait Job { func run(&mut self) }
func queue(jobs: &mut [&dyn Job], job: &dyn Job) do add(&mut jobs, job) end
JAN
expect_refusal 'holds trait objects that can change'
expect_repair 's/; items.push(item)//'
echo 'let adder: fn(&mut [&dyn Job], &dyn Job) = add' >>main.jan
expect_refusal 'holds trait objects that can change'

cat >library.jan <<'JAN'
@reductions(100) func halve(mut n: i64) -> i64 do
    while n > 9 do n /= 2 end
    n
end
JAN
printf 'import library\nlet small = halve(99)\n' >main.jan
expect_refusal 'where its loops cannot yield'
expect_repair 's/^@reductions(100) //'

printf 'extern func getpid() -> i32\nfunc pid() -> i32 do getpid() end\n' >library.jan
printf 'import library\ntest "pid" do stand_in(getpid, || 7); assert(pid() == 7) end\n' >main.jan
expect_refusal 'replaces `getpid` with a stand-in'

cat >library.jan <<'JAN'
var names := ["a"]
func label[T](value: T) -> String do $"{value}{names[0]}" end
actor Printer do receive do | n => println(Point { x: n }) end end
struct Point { x: i64 }
JAN
cat >main.jan <<'JAN'
import library
var shown := 0
struct Item {}
impl Display for Item { func to_string(self) -> String do names.clear(); "item" end }
func main() do println(label(Item {})) end
JAN
expect_refusal 'may access a variable that this code is using'
expect_repair 's/names.clear()/shown += 1/'

# The actor would race with `main` for the variable.
cat >library.jan <<'JAN'
trait Job { func run(self) }
actor Worker[J: Job](job: J) do receive do | _ => job.run() end end
JAN
cat >main.jan <<'JAN'
import library
var runs := 0
struct Count {}
impl Job for Count { func run(self) do runs += 1 end }
func main() do (spawn Worker(Count {})).send(1) end
JAN
expect_refusal '`Worker` shares a variable'
expect_repair 's/runs += 1/println("run")/'

echo 'actor Worker do receive do | n => println(n) end end' >library.jan
printf 'import library\nfunc main() do _ = spawn Worker(), node: "b" end\n' >main.jan
expect_refusal '`Worker` is started on another node'
expect_repair 's/^actor/pub actor/'

cat >library.jan <<'JAN'
message SessionMsg { Touch }
grain User(name: String) do
    var sessions: [GrainRef[SessionMsg]]
    receive do | _ => sessions.clear() end
end
JAN
cat >main.jan <<'JAN'
import library
grain Login(@secret token: String) implements SessionMsg do receive do | Touch => println() end end
JAN
expect_refusal 'may refer to a grain with a secret key'
sed -n 2p main.jan >>library.jan && sed -i 2d main.jan
expect_repair ''

mkdir library
echo 'func size() -> i64 do 1 end' >library/cart.jan
echo 'func cart() -> i64 do 2 end' >library.jan
printf 'import library\nimport library.cart as inner\nlet sum = cart() + size()\n' >main.jan
expect_refusal '`library/cart` is also the name of a module'
expect_repair 's/cart()/basket()/'

# Only the impls of actual type arguments count, and not every write through a slice changes `self`.
cat >library.jan <<'JAN'
trait Hook { func fire(self) }
func fire_once(hook: &dyn Hook) do hook.fire() end
actor Printer[T](value: T) do receive do | _ => println(value) end end
JAN
cat >main.jan <<'JAN'
import library
var currency := "EUR"
struct Price {}
impl Display for Price { func to_string(self) -> String do currency end }
func clear(numbers: []i64) do numbers[0] = 0 end
impl Hook for Price { func fire(self) do var numbers := [1]; clear(numbers) end }
func main() do (spawn Printer([Price {}])).send(1) end
JAN
expect_refusal '`Printer` shares a variable'
expect_repair 's/\[Price {}\]/7/'

echo 'trait Tick { func tick(&mut self); func tock(&mut self) do self.tick() end }' >library.jan
printf 'import library\nfunc advance[T: Tick](clock: &mut T) do clock.tock() end\n' >main.jan
expect_repair ''

# An importer's function cannot hand the stored field of an imported grain to a task.
cat >library.jan <<'JAN'
message CountMsg { Add { runner: fn(fn() -> void) -> void } }
grain Counter implements CountMsg do
    var count := 0
    receive do | Add { runner } => runner(|| do count += 1 end) end
end
JAN
cat >main.jan <<'JAN'
import library
func detach(work: fn() -> void) do _ = async work() end
func main() do Counter().send(.Add { runner: detach }) end
JAN
run compile main.jan --out-dir out
expect_code 1 'error[S3004]' 'the stored field `count`'
expect_repair 's/_ = async work/work/'

finish
