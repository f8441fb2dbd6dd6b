#!/usr/bin/env bash
# A name of another language, or of an earlier Janus, is an error whose help shows the right form.
set -uo pipefail
. "$(dirname "$0")/expect.sh"

# refused CODE HELP [DECLARATION]: the program with CODE in `main` fails with this help.
refused() {
    cat >main.jan <<END
enum Filter { None, All }
message Msg { Ping }
actor Echo implements Msg do receive do | Ping => println("ping") end end
grain Account(id: String) implements Msg do receive do | Ping => println(id) end end
supervisor Team do child Echo end
${3:-}
func main() do
    var text := "a"
    var xs := [1]
    var ages := {"a": 1}
    var set := Set.from(xs)
    var deque := Deque.from(xs)
    let echo = spawn Echo
    $1
end
END
    "$janusc" check main.jan >output 2>&1 && fail "accepted: $1${3:-}"
    grep 'help:' output | grep -F -- "$2" >/dev/null ||
        fail "$1${3:-} lacks the help $2: $(cat output)"
}

while IFS='#' read -r code help; do
    refused "$code" "$help"
done <<'END'
let n: int = 1#`i64`
let n: uint = 1#`u64`
let n: float = 1.0#`f64`
let s: string = ""#`String`
let s: str = ""#`String`
let f: fn() -> unit = || println()#`void`
let b: Buffer = b""#`Bytes`
let v: Vec[i64] = []#`[T]`
let v: List[i64] = []#`[T]`
let v: Array[i64] = []#`[T]`
let m: Map[i64, i64] = {}#`HashMap`
let m: BTreeMap[i64, i64] = {}#`SortedMap`
let s: HashSet[i64] = set#`Set`
let q: Queue[i64] = deque#`Deque`
let q: Stack[i64] = deque#`Deque`
xs = Vec.new()#`[]`
xs = List.new()#`[]`
xs = Array.new()#`[]`
ages = Map.new()#`HashMap`
ages = HashMap.init()#`new`
_ = BinaryHeap.from(xs)#`PriorityQueue`
_ = int(1.5)#`as i64`
_ = str(1)#`$"{value}"`
let n: ?i64 = None#`null`
match xs.first do | None => println() | _ => println() end#`null`
match Some(Filter.All) do | None => println() | _ => println() end#`null`
match xs.first do | .some(n) => println(n) | _ => println() end#`Some`
_ = text + "b"#`++`
_ = xs + xs#`++`
_ = xs.len()#`.len` without parentheses
_ = [text].first?.is_empty()#`.is_empty` without parentheses
_ = xs.length#`len`
_ = text.length()#`len`
xs.append(1)#`push`
xs.add(1)#`push`
_ = xs.reduce(0, |a, b| a + b)#`fold`
_ = xs.iter().collect()#`to_list`
_ = ages.has("a")#`contains`
_ = ages.contains_key("a")#`contains`
ages.put("a", 1)#`set`
ages.insert("a", 1)#`set`
set.add(1)#`insert`
_ = set.has(1)#`contains`
_ = set.intersection(set)#`intersect`
deque.push(1)#`push_back`
deque.enqueue(1)#`push_back`
_ = deque.pop()#`pop_back`
_ = deque.dequeue()#`pop_front`
_ = deque.peek()#`back`
_ = text.slice(0, 1)#`substring`
_ = text.to_bytes()#`bytes`
_ = text.startsWith("a")#`starts_with`
_ = text.lastIndexOf("a")#`last_index_of`
_ = text.isEmpty#`is_empty`
echo.tell(.Ping)#`send`
send(echo, Msg.Ping)#`target.send(message)`
try_send(echo, Msg.Ping)#`target.try_send(message)`
send_after(5, echo, Msg.Ping)#`target.send_after(delay, message)`
_ = Echo.spawn()#`spawn Echo(…)`
_ = Echo.start()#`spawn Echo(…)`
_ = Team.start_link()#`Team.start(…)`
_ = Account.get("a")#`Account(key)
_ = grain(Account, "a")#`Account(key)`
_ = json.stringify(1)#`encode`
_ = readFile("a")#`fs.read(path)`
io.println("a")#without `io.`
_ = os.args#`args(…)` without `os.`
process.exit(0)#`exit(code)`
_ = time.now()#`now(…)` without `time.`
_ = fs.open("a")#`open(…)` without `fs.`
_ = math.abs(1)#`abs(…)` without `math.`
_ = random_int(1, 2)#`random.int(low, high)`
print_int(1)#`println`
_ = str_contains(text, "a")#`text.contains(part)`
_ = fs_exists("a")#`fs.exists(path)`
_ = time_now_millis()#`time.millis()`
_ = vector_create(1)#`xs.push(value)`
_ = mem.default_allocator()#allocator
END
while IFS='#' read -r code help; do refused "$code" "$help"; done <<'END'
match 1 do | 1 => {}, | _ => println(1) end#`do end`
xs.each(|x| {})#`do end`
fs.write("a", "b") catch {}#`do end`
defer {}#`do end`
_ = text.to_int() or |e| 0#`catch |e|
_ = Channel[i64?].new(1)#`?T`
_ = json.decode[i64?](text)#`?T`
_ = xs.len as i32?#`?T`
END
refused '' '`std.math`' 'import math'
refused '' '`i64 ! Oops`' 'error Oops { Bad }; func f() -> Oops!i64 do 1 end'
refused '' '`Filter ! Oops`' 'error Oops { Bad }; func f() -> Oops!Filter do .All end'
refused '' '`String`' 'func f(text: []u8) do end'
refused '' '`Display`' 'func f[T: Show](value: T) do end'
refused '' '`max_restarts`' 'supervisor Other do intensity: 3; child Echo end'
refused '' '`max_seconds`' 'supervisor Other do period: 3; child Echo end'

finish
