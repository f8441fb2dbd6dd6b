#include "diagnostics/explain.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::diagnostics {

namespace {

/// The entries are in the order of codes.def.
constexpr Explanation explanations[] = {
    {Code::L0001,
     "This character cannot begin a token. Names consist of ASCII letters, digits and\n"
     "underscores. Other characters may appear only in strings and comments.",
     "func main() do\n"
     "    let größe = 1\n"
     "end\n"},
    {Code::L0002,
     "A string begins here and is never closed. Close it with `\"`. To include a quote, write\n"
     "`\\\"`.",
     "func main() do\n"
     "    println(\"no end)\n"
     "end\n"},
    {Code::L0003,
     "A character literal is one character between single quotes, such as `'a'` or `'\\n'`.",
     "func main() do\n"
     "    let letter = 'a\n"
     "end\n"},
    {Code::L0004,
     "The valid escapes are \\n \\t \\r \\0 \\\\ \\\" \\' \\xHH and \\u{H...}. Write a\n"
     "backslash twice to include it in a string.",
     "func main() do\n"
     "    println(\"a\\qb\")\n"
     "end\n"},
    {Code::L0005,
     "Digits may be grouped with single underscores. The prefixes 0x, 0b and 0o must be\n"
     "followed by digits of their base.",
     "func main() do\n"
     "    println(0b12)\n"
     "end\n"},
    {Code::L0006, "A comment begins with `/*` here and does not end. Such comments do not nest.",
     "func main() do\n"
     "    /* no end\n"
     "end\n"},
    {Code::L0007, "Janus sources are UTF-8 text. Save the file in that encoding.", ""},
    {Code::P0001, "This token is not allowed here.",
     "func main() do\n"
     "    let x = 1 1\n"
     "end\n"},
    {Code::P0002, "An expression is expected here.",
     "func main() do\n"
     "    let x = 1 +\n"
     "end\n"},
    {Code::P0003, "A statement is expected here.", ""},
    {Code::P0004,
     "A name is expected here. Keywords such as `end` or `match` cannot be used as names.", ""},
    {Code::P0005, "A type is expected here.",
     "func twice(n: ) do\n"
     "end\n"},
    {Code::P0006, "A delimiter such as `do`, `{` or `=>` is expected here.", ""},
    {Code::P0007, "This parenthesis is not closed.",
     "func main() do\n"
     "    println((1 + 2\n"
     "end\n"},
    {Code::P0008, "This block is not closed. A `do` needs its `end`, a `{` its `}`.",
     "func main() do\n"
     "    println(1)\n"},
    {Code::P0009, "This square bracket is not closed.",
     "func main() do\n"
     "    let xs = [1, 2\n"
     "end\n"},
    {Code::P0010, "A declaration of this form is not allowed here.", ""},
    {Code::P0011, "A modifier is written twice.", ""},
    {Code::P0012,
     "These operators cannot be combined in this way. Comparisons do not chain, so write `a <\n"
     "b and b < c`. A `let` statement cannot have a postfix guard.",
     "func main() do\n"
     "    println(1 < 2 < 3)\n"
     "end\n"},
    {Code::P0013, "The file ends in the middle of a declaration, a statement or an expression.",
     ""},
    {Code::P0014, "Only a variable, a field or an element can be assigned to.",
     "func main() do\n"
     "    1 = 2\n"
     "end\n"},
    {Code::P0015, "A function needs a body; only a trait may leave it out.",
     "func twice(n: i64) -> i64\n"
     "func main() do\n"
     "end\n"},
    {Code::P0016,
     "Expressions or blocks are nested more deeply than janusc supports. Move the inner parts\n"
     "into variables or functions.",
     ""},
    {Code::P0017, "A source file can be at most 40 MiB long. Split it into modules.", ""},
    {Code::P0018,
     "This is the syntax of another language. Janus uses `and` and `or` instead of `&&` and\n"
     "`||`, `null` instead of `nil`, `match` instead of `switch`, and `actor` instead of\n"
     "`genserver`.",
     "func main() do\n"
     "    if true && false do\n"
     "        println(1)\n"
     "    end\n"
     "end\n"},
    {Code::P0030,
     "The indentation does not match the `do` and `end` keywords, so an `end` is probably\n"
     "missing, misplaced or doubled. Correct the `end`, or the indentation if the blocks are\n"
     "as intended.",
     "func main() do\n"
     "    for n in 1..3 do\n"
     "        println(n)\n"
     "    println(\"done\")\n"
     "    end\n"
     "end\n"},
    {Code::P0031,
     "A line that starts with `(`, `[`, `&`, `|` or the sign `-` is a new statement, however it\n"
     "is indented. To continue an expression, end the line above with the operator or bracket.\n"
     "A line that does continue a statement must be indented further than the statement.",
     "func low_bits(n: i64) -> i64 do\n"
     "    abs(n)\n"
     "        & 255\n"
     "end\n"},
    {Code::S0001,
     "No variable, field or variant with this name is visible here. Names are looked up in the\n"
     "function, the file, the files compiled together with it, imported modules and the\n"
     "prelude.",
     "func main() do\n"
     "    println(nobody)\n"
     "end\n"},
    {Code::S0002, "No function with this name is visible here.",
     "func main() do\n"
     "    missing(1)\n"
     "end\n"},
    {Code::S0003,
     "No type with this name is visible here. Declare it, or import the module that declares\n"
     "it.",
     "func show(message: Message) do\n"
     "end\n"},
    {Code::S0004, "A `let` binding cannot be changed. Declare it with `var` to assign to it later.",
     "func main() do\n"
     "    let count = 1\n"
     "    count = 2\n"
     "    println(count)\n"
     "end\n"},
    {Code::S0005,
     "The operator does not apply to values of this type, or a call of an `async` function\n"
     "lacks its `await`.",
     "func main() do\n"
     "    println(\"a\" * true)\n"
     "end\n"},
    {Code::S0006, "Several functions match this call equally well. Convert an argument with `as`.",
     ""},
    {Code::S0008,
     "A name can be declared only once in each scope, and only once among the files of a\n"
     "program. Rename one of the two declarations.",
     "struct Point { x: i64 }\n"
     "struct Point { y: i64 }\n"},
    {Code::S0009, "The function does not return a value of this type.", ""},
    {Code::S0010,
     "A function with a return type must return a value on every path, either with `return` or\n"
     "as its last expression. An `impl` must define every method of its trait that has no\n"
     "default body.",
     "func size(n: i64) -> String do\n"
     "    let large = n > 3\n"
     "end\n"},
    {Code::S0012,
     "Guards, default values, contracts, module initialisers and `on_crash` cannot ask, sleep\n"
     "or wait in any other way. Wait earlier, and use the result here.",
     ""},
    {Code::S0100,
     "Each file has a profile (`:core`, `:service` or `:cluster`) that limits the features it\n"
     "may use. Choose a higher profile with `{.profile: cluster.}` at the top, or with\n"
     "--profile.",
     "{.profile: core.}\n"
     "message M { Ping }\n"},
    {Code::S0101,
     "The function requires a capability, but there is no context here or the context lacks\n"
     "that capability. Pass a context with `f(x) with ctx`, or declare the calling function\n"
     "`with ctx`.",
     "func load(path: String) -> String with ctx where ctx.has(.fs_read) do\n"
     "    return path\n"
     "end\n"
     "func main() do\n"
     "    let ctx = Context.new().only(.net_connect)\n"
     "    println(load(\"a\") with ctx)\n"
     "end\n"},
    {Code::S1101, "Several functions match this call equally well.", ""},
    {Code::S1102, "No function with this name accepts this number of arguments with these types.",
     ""},
    {Code::S2001,
     "The value does not have the type that is expected here. A number is converted implicitly\n"
     "only if every value of its type fits. Otherwise use `as`, which checks the range.",
     "func main() do\n"
     "    let count: i64 = \"one\"\n"
     "    println(count)\n"
     "end\n"},
    {Code::S2002,
     "The type cannot be inferred. Write it explicitly, as in `let xs: [i64] = []`. Enums and\n"
     "messages have no zero value, so a `var` of such a type needs an initialiser.",
     "func main() do\n"
     "    let nothing = []\n"
     "    println(1)\n"
     "end\n"},
    {Code::S2003, "The type does not implement a trait that the generic function or type requires.",
     ""},
    {Code::S2030,
     "JSON holds only data, so functions, `&dyn` and handles such as an `ActorRef` cannot be\n"
     "encoded. A type cannot be decoded if its JSON is ambiguous, as for `T ! E` or `[??T]`. A\n"
     "field that holds a function is omitted, so decoding requires a default for it.",
     "struct Job { name: String, on_done: fn() }\n"
     "func main() do println(json.decode[Job](\"{}\").is_ok) end\n"},
    {Code::S2031,
     "CMake and `janusc compile` translate each module without its importers. This program uses\n"
     "a module in a way that would need other C++, for example with an impl that changes `self`\n"
     "although the trait does not say `&mut self`. Follow the hint, or translate the modules\n"
     "together with the option PROGRAM of `janus_add_sources`.",
     ""},
    {Code::S2032,
     "A C function can take and return numbers, `bool`, `char`, plain enums, `String`, `Bytes`\n"
     "and handles, which are declared as `@free(\"name\") extern type`. It can also take lists of\n"
     "numbers, and a `&mut` of a number, a buffer or a struct of numbers. It returns a pointer\n"
     "through a parameter as `&mut ?T`.",
     "extern func count(names: [String]) -> i32\n"},
    {Code::S2040,
     "A grain is identified by the bytes of its key. If `==` disagrees with those bytes, equal\n"
     "keys name two grains, or unequal keys name one. Use a plainer type, such as a sorted list.",
     "grain Chat(members: Set[String]) do end\n"},
    {Code::S2050,
     "An array is stored inside its variable, on a stack of limited size. One value may take\n"
     "2 MiB, and the values of nested calls 16 MiB. A list keeps its elements on the heap.",
     "struct Image { pixels: [2000][2000]u32 }\n"},
    {Code::S3001,
     "The compiler cannot prove that the context has the required capability, and the function\n"
     "has no way to report that it is missing. Check first with `if ctx.has(.fs_read) do`, or\n"
     "make the function return an error union.",
     "func load(path: String) -> String with ctx where ctx.has(.fs_read) do\n"
     "    return path\n"
     "end\n"
     "func twice(path: String) -> String with ctx do\n"
     "    return load(path) ++ load(path)\n"
     "end\n"
     "func main() do\n"
     "    println(twice(\"a\"))\n"
     "end\n"},
    {Code::S3002,
     "Messages carry copies, so everything in them must be sendable: numbers, strings,\n"
     "collections and structs of these, actor references, replies, and functions that do not\n"
     "share a `var`. Borrowed values are not sendable.",
     "message Msg { Look { at: []i64 } }\n"},
    {Code::S3003,
     "The handler of a post or of a call with a key, and the hook `on_returned`, are repeated\n"
     "after a crash, so their changes must be committed all at once. An `ask` or a `save()`\n"
     "would commit the changes before it. Wait first, and then make the changes. Such a turn\n"
     "cannot `receive` at all, because undoing it would lose the other message.\n"
     "\n"
     "The same rules hold in a transaction. A message is atomic if it can reach an `@atomic`\n"
     "arm. Only the arms of atomic messages, and of messages that are only enlisted, may\n"
     "`enlist` or set a `@unique` field. Hooks `post` to such an arm, and workflows use\n"
     "`step.ask`. An atomic message takes `ask` or `post`, but no `send`. All grains of a\n"
     "transaction need `@persist(.turn)` and no session fields, and its messages must be storable.",
     "message Msg { Add, Get(Reply[i64]) }\n"
     "grain Counter(id: i64) implements Msg do\n"
     "    var count := 0\n"
     "    receive do\n"
     "        | Add => for other in 0..<id do count += Counter(other).ask(.Get)? end\n"
     "        | Get(reply) => reply.send(count)\n"
     "    end\n"
     "end\n"
     "func main() -> !void do Counter(2).ask(.Add, key: \"a\")? end\n"},
    {Code::S3004,
     "The stored and session fields of a grain change only in a turn, which is committed or\n"
     "undone as a whole. A task that may outlive its handler therefore cannot use them. Give it\n"
     "copies, and have it send the grain a message with its result. A task in a `nursery`, or one\n"
     "that is awaited on every path, belongs to the turn and may use all fields.",
     "message ShopMsg { Refresh }\n"
     "grain Shop(name: String) implements ShopMsg do\n"
     "    var price := 0\n"
     "    func refresh() do price += 1 end\n"
     "    receive do | Refresh => do let _ = async refresh() end end\n"
     "end\n"},
    {Code::S3010,
     "A method that changes a collection was given a function that changes the same collection.\n"
     "One of the two changes would be lost. Make one change after the other.",
     "func main() do\n"
     "    var numbers := [2, 1]\n"
     "    numbers.sort_by(|a, b| do\n"
     "        numbers.push(a)\n"
     "        a < b\n"
     "    end)\n"
     "end\n"},
    {Code::S3011,
     "A collection or a grain does not notice a write through a slice of a list inside it. A\n"
     "slice of such a list, or of a borrowed list, must therefore end with the function or\n"
     "handler that makes it, and the collection cannot be copied while a stored value holds\n"
     "the slice. Store a list, `[T]`, or borrow the element with `&mut`.",
     "struct Cursor { row: []i64 }\n"
     "func main() do\n"
     "    var grid := [[1, 2]]\n"
     "    let cursor = Cursor { row: grid[0] }\n"
     "    let copy = grid\n"
     "    cursor.row[0] = 5\n"
     "    println(copy)\n"
     "end\n"},
    {Code::S3012,
     "Collections call `eq`, `compare` and `hash` while they are searched or rearranged, so these\n"
     "methods may not change a variable that holds values of their own type.",
     "struct Key { id: i64 }\n"
     "var keys: [Key] := []\n"
     "impl Ord for Key {\n"
     "    func compare(self, other: Key) -> i64 do\n"
     "        keys.clear()\n"
     "        self.id - other.id\n"
     "    end\n"
     "}\n"
     "func main() do keys.sort() end\n"},
    {Code::S4001,
     "An import is resolved to NAME.jan or NAME/mod.jan. The search begins in the folder of\n"
     "the importing file, and continues in the module root and in the folders given with -I.",
     "import nowhere\n"},
    {Code::S4003,
     "The imports of these modules form a cycle. Move what they share into another module, or\n"
     "name the files together as one program, whose files see each other without imports.",
     ""},
    {Code::S4004, "The name exists in that module, but is not declared `pub` there.", ""},
    {Code::S4010,
     "A graft names a .zig file, relative to the Janus file. janusc runs Zig 0.15 on that file,\n"
     "and finds Zig in JANUS_ZIG or in PATH.",
     "graft list = zig \"std/ArrayList\"\n"},
    {Code::S4011,
     "Janus can call a `pub fn` that is not generic. It may take and return integers, `f32`,\n"
     "`f64`, `bool`, slices, arrays, tuples, optionals, structs, enums and tagged unions. It may\n"
     "also take an `Allocator` or a pointer to one of these types, and return an error union.",
     ""},
    {Code::S5001,
     "A `match` must cover every value. Add an arm for each missing case, or `| _ => ...` for\n"
     "the rest.",
     "enum Color { Red, Green }\n"
     "func name(color: Color) -> String do\n"
     "    match color do\n"
     "        | Color.Red => \"red\"\n"
     "    end\n"
     "end\n"},
    {Code::S5002, "Earlier arms already match every value that this arm could match.", ""},
    {Code::S5003, "The pattern can never match a value of this type.", ""},
    {Code::S7001,
     "A workflow is a grain that implements `Workflow[In, Out]` and has the hook `on_run`. It\n"
     "is stored after every turn. The compiler adds the arms for that protocol, and the fields\n"
     "`status`, `step`, `error`, `input`, `output` and `frame`.",
     "grain Order(id: String) implements Workflow[i64, void] do\n"
     "end\n"},
    {Code::S7002,
     "A running workflow stores the name of its step, and continues at that name in any later\n"
     "version. The name must therefore be a literal that is unique in the workflow. To\n"
     "rename a step, keep its stored name with `@was`.",
     "grain Order(id: String) implements Workflow[i64, void] do\n"
     "    on_run(count) do\n"
     "        step.sleep(\"wait\", 1.days)?\n"
     "        step.sleep(\"wait\", 1.days)?\n"
     "    end\n"
     "end\n"},
    {Code::S7003,
     "A workflow stores only its variables when it pauses, so it cannot pause inside a closure,\n"
     "a guard or a nursery. Steps belong in `on_run` and in the functions that it calls.",
     "grain Order(id: String) implements Workflow[i64, void] do\n"
     "    on_run(count) do\n"
     "        [1, 2].each(|days| do _ = step.sleep(\"wait\", days.days) end)\n"
     "    end\n"
     "end\n"},
    {Code::S7004,
     "The code between two steps is one atomic turn, so it cannot wait or commit. Use\n"
     "`step.ask` for a grain, `step.sleep` for time, and `step.run` for anything else.",
     "grain Order(id: String) implements Workflow[i64, void] do\n"
     "    on_run(count) do\n"
     "        sleep(count.seconds)\n"
     "    end\n"
     "end\n"},
    {Code::S7005,
     "A workflow stores its variables under their names at each step. A variable that is used\n"
     "after a step must be storable. Stored variables must not shadow each other, and those\n"
     "with one name must have one type.",
     "grain Order(id: String) implements Workflow[i64, void] do\n"
     "    on_run(count) do\n"
     "        let twice = || count * 2\n"
     "        step.sleep(\"wait\", 1.days)?\n"
     "        println(twice())\n"
     "    end\n"
     "end\n"},
    {Code::S7006,
     "The closure of `step.run` runs beside the grain, and every attempt must send the same\n"
     "request. It therefore gets copies of variables, and cannot use the `var` fields or the\n"
     "functions of the grain. The condition of `step.until` must change nothing.",
     "grain Order(id: String) implements Workflow[i64, void] do\n"
     "    on_run(count) do\n"
     "        var total := 0\n"
     "        step.run(\"add\", || do total += count end)?\n"
     "    end\n"
     "end\n"},
    {Code::S7007,
     "A workflow stores which deferred blocks it has passed, under the names of their steps. A\n"
     "block that is still pending at a step must therefore contain a step. No `return`,\n"
     "`break` or `continue` may leave a deferred block.",
     "grain Order(id: String) implements Workflow[i64, void] do\n"
     "    on_run(count) do\n"
     "        errdefer println(\"undone\")\n"
     "        step.sleep(\"wait\", 1.days)?\n"
     "    end\n"
     "end\n"},
    {Code::S7008,
     "A function with steps is copied into each workflow that calls it. It cannot be\n"
     "recursive, be used as a value or implement a trait. Use a loop or a child workflow\n"
     "instead.",
     "func wait(days: i64) -> !void do\n"
     "    step.sleep(\"wait\", 1.days)?\n"
     "    wait(days - 1)? when days > 1\n"
     "end\n"
     "grain Order(id: String) implements Workflow[i64, void] do\n"
     "    on_run(count) do\n"
     "        wait(count)?\n"
     "    end\n"
     "end\n"},
    {Code::S8001,
     "`@expose(calls: […], views: […])` names the cases of a grain that clients can reach through\n"
     "`http.api`. Each case is named once, and a live view has a `Reply`. The grain needs the\n"
     "hook `on_authorize`, which decides who may send them. `inputs`, `tick`, `grace`, `on_join`,\n"
     "`on_leave`, `on_tick` and `self.viewers()` need a live view, and an input has no `Reply`.",
     "message CounterMsg { Add }\n"
     "@expose(calls: [.Add])\n"
     "grain Counter(name: String) implements CounterMsg do\n"
     "    var count := 0\n"
     "    receive do | Add => count += 1 end\n"
     "end\n"},
    {Code::S8002,
     "The fields and the reply of an exposed case travel as JSON. They cannot hold a reference to\n"
     "an actor or a grain, or a private field. A reply cannot hold a `@secret` field, or a value\n"
     "that is derived from a secret. A `Caller` must be the library's type and a field of the "
     "case\n"
     "itself, because the server fills in only those.",
     "message RoomMsg { Invite { guests: [Caller] } }\n"
     "@expose(calls: [.Invite])\n"
     "grain Room(name: String) implements RoomMsg do\n"
     "    on_authorize do true end\n"
     "    receive do | Invite { guests } => println(guests) end\n"
     "end\n"},
    {Code::S8003,
     "The runtime repeats `on_authorize` and the arm of a live view after each change, so\n"
     "they must have no effects. The arm must reply by itself, and its value may depend only on\n"
     "the message and the grain's fields. Do everything else in a call.",
     "message PageMsg { Visits(Reply[i64]) }\n"
     "@expose(views: [.Visits])\n"
     "grain Page(name: String) implements PageMsg do\n"
     "    var visits := 0\n"
     "    on_authorize do true end\n"
     "    receive do | Visits(reply) => do visits += 1; reply.send(visits) end end\n"
     "end\n"},
    {Code::W0002,
     "Nothing from this import is used. This warning is off unless -WW0002 enables it.", ""},
    {Code::W0004, "A literal names a struct that is not declared. Add the declaration.", ""},
    {Code::W0006,
     "The protocol has variants that no arm of `receive` handles. Such messages become dead\n"
     "letters, and an ask fails with `Unhandled`. With --strict-receive this is an error.",
     "message LampMsg { On, Off }\n"
     "actor Lamp implements LampMsg do\n"
     "    receive do\n"
     "        | On => do println(\"on\") end\n"
     "    end\n"
     "end\n"},
    {Code::W0007, "A value that no arm matches is silently ignored.", ""},
    {Code::S2010,
     "A value that is or contains an error is dropped. Handle the error with `catch`, or pass it\n"
     "on with `?`. To ignore it on purpose, write `_ = …`.",
     "error E { Bad }\n"
     "func risky() -> i64 ! E do\n"
     "    fail E.Bad\n"
     "end\n"
     "func main() do\n"
     "    risky()\n"
     "end\n"},
    {Code::W0009,
     "A task and its parent share a variable, so they cannot run in parallel. Use a channel.", ""},
    {Code::W0010,
     "Two functions have the same name and parameter types, so a call could mean either.", ""},
    {Code::W0011, "The capability is spelled almost like a known one.", ""},
    {Code::W0012, "`-x ** y` means `(-x) ** y`. Add parentheses to show which grouping you intend.",
     ""},
    {Code::W0013,
     "A name in a pattern that is neither a case nor a constant matches every value. This one is\n"
     "never used, and it resembles a case, hides another value or starts with a capital letter.",
     "enum Light { red, green }\n"
     "func main() do\n"
     "    match Light.red do\n"
     "        | red => println(\"stop\")\n"
     "        | gren => println(\"go\")\n"
     "    end\n"
     "end\n"},
    {Code::W0014,
     "The sender of the request gets the error `NoReply`, because the value of an arm is not\n"
     "sent as a reply.",
     "message CounterMsg { Get(Reply[i64]) }\n"
     "actor Counter implements CounterMsg do\n"
     "    var count := 0\n"
     "    receive do\n"
     "        | Get(reply) => count\n"
     "    end\n"
     "end\n"
     "func main() do println((spawn Counter).ask(.Get) ?? -1) end\n"},
    {Code::S3024,
     "`total += f()` reads `total`, waits for `f`, and writes the sum. Anything that another\n"
     "task adds during the wait is lost. Wait first and add afterwards: `let n = f()`, `total\n"
     "+= n`.",
     "func items(shelf: i64) -> i64 do\n"
     "    sleep(5)\n"
     "    return shelf\n"
     "end\n"
     "func main() do\n"
     "    var total := 0\n"
     "    nursery do\n"
     "        for shelf in 1..3 do spawn do total += items(shelf) end end\n"
     "    end\n"
     "    println(total)\n"
     "end\n"},
    {Code::S3030,
     "The entries of a `Table` stay in the store. A table is therefore a stored `var` of a\n"
     "grain, and never a value. Call its methods, or pass it to a parameter of its type. To\n"
     "send entries, read a page with `range`, `after` or `before`.",
     "message LogMsg { Count(Reply[i64]) }\n"
     "grain Log implements LogMsg do\n"
     "    var lines: Table[i64, String]\n"
     "    receive do | Count(reply) => reply.send(lines.len) end\n"
     "end\n"
     "func main() do println(Log().ask(.Count) ?? 0) end\n"},
    {Code::S3031,
     "Only a turn of its grain can use a table, and reading one needs code that can wait for\n"
     "the store. Read in the arm or the hook, and pass the entries on.",
     "message LogMsg { Add(i64) }\n"
     "grain Log implements LogMsg do\n"
     "    var seen: Table[i64, bool]\n"
     "    receive do | Add(n) when not seen.contains(n) => seen.set(n, true) end\n"
     "end\n"
     "func main() do Log().send(.Add(1)) end\n"},
    {Code::S3020,
     "A reminder calls the hook `on_reminder`. In a grain without that hook it never fires.\n"
     "Add `on_reminder(name, scheduled_at) do … end` to the grain.",
     "message JobMsg { Arm }\n"
     "grain Job implements JobMsg do\n"
     "    receive do | Arm => self.remind(\"nightly\", after: 60000) end\n"
     "end\n"
     "func main() do Job().send(.Arm) end\n"},
    {Code::S3021,
     "A hook is written without `func`. With `func` it is an ordinary function, which the\n"
     "runtime never calls. Write `on_start do … end`.",
     "actor Greeter do\n"
     "    func on_start() do println(\"hello\") end\n"
     "end\n"
     "func main() do spawn Greeter end\n"},
    {Code::W0020,
     "A call borrows an element and also moves or copies the element's collection. The call\n"
     "then works on a copy of the element, which is written back when the call returns.\n"
     "Reading the collection before that shows the old value. Pass the index or key instead.",
     "var numbers := [1]\n"
     "func grow(first: &mut i64) do\n"
     "    numbers.push(2)\n"
     "    first = 9\n"
     "    println(numbers)\n"
     "end\n"
     "func main() do grow(&mut numbers[0]) end\n"},
    {Code::W0024,
     "The expression only computes a value, and nothing uses that value. Often an assignment, a\n"
     "`return` or the result type of the function is missing.",
     "func main() do\n"
     "    var names := [\"Grace\", \"Ada\"]\n"
     "    names.sorted()\n"
     "    println(names)\n"
     "end\n"},
    {Code::W0025,
     "The statement follows a `return`, `fail`, `break` or `continue` in the same block. "
     "The value\n"
     "of a `return` must start on the line of the `return`.",
     "func main() do\n"
     "    return\n"
     "    println(\"done\")\n"
     "end\n"},
    {Code::W0026,
     "A `let` or `var` holds a copy. Changing it does not change the value that it was copied "
     "from,\n"
     "and nothing reads the copy afterwards.",
     "func main() do\n"
     "    var grid := [[0]]\n"
     "    var row := grid[0]\n"
     "    row.push(1)\n"
     "    println(grid)\n"
     "end\n"},
    {Code::W0027,
     "Only a `var` of a grain can be replicated. An actor ends with its node, and a `let` is\n"
     "computed again at each activation.",
     "message CartMsg { Add }\n"
     "actor Cart implements CartMsg do\n"
     "    var items: Session.Replicated[i64]\n"
     "    receive do | Add => items += 1 end\n"
     "end\n"},
    {Code::S3022,
     "A `let` of a grain is not stored, but computed again at each activation. Declare it with\n"
     "`var` to keep its first value, or mark it `@transient` if a new value is intended.",
     "grain ApiKey(user: String) do\n"
     "    let key = uuid.v4()\n"
     "end\n"},
    {Code::W0034,
     "Nodes identify a message type by its module and its name, without its namespace. Give one\n"
     "of the two types another name with `@name`.",
     "namespace mail { message Msg { Send } }\n"
     "namespace bank { message Msg { Pay } }\n"},
    {Code::W0061, "`a..b` includes `b`. Write `0..<xs.len` for the indexes of a list.",
     "func show(xs: [i64]) do\n"
     "    for i in 0..xs.len do println(xs[i]) end\n"
     "end\n"},
    {Code::W0062, "`a ?? 0 + 1` means `a ?? (0 + 1)`. Add parentheses to show what you intend.",
     "func next(count: ?i64) -> i64 do count ?? 0 + 1 end\n"},
    {Code::W0063,
     "A plain name as a key is the string with that name. Write `(user)` for the value of the\n"
     "variable, or `\"user\"` for the string.",
     "func quota(user: String) -> HashMap[String, i64] do\n"
     "    return { user: 1 }\n"
     "end\n"},
    {Code::W0064,
     "A character literal is an `i64` unless its context expects another type, so it would be\n"
     "printed as a number. Write a string, or state the type with `as char` or `as u8`.",
     "func main() do println('#') end\n"},
    {Code::W0080,
     "An `errdefer` ends with its block, such as a branch, the body of a loop or a function. An\n"
     "error after that block therefore does not run it. Put it before the block, and let it\n"
     "undo what a variable has recorded. To undo only an error inside the block, use `catch`.",
     "grain Order(id: String) implements Workflow[i64, void] do\n"
     "    on_run(count) do\n"
     "        for seat in 0..<count do\n"
     "            step.run(\"book\", || println(seat))?\n"
     "            errdefer do step.run(\"cancel\", || println(-seat))? end\n"
     "        end\n"
     "    end\n"
     "end\n"},
    {Code::S8004,
     "`on_authorize` must run before the grain's other hooks, so a denied request has no\n"
     "effect. That is impossible if the hook reads a module-level `var`, or a field that the\n"
     "activation changes, be it in `on_activate`, in a task or through a message to `self`. A\n"
     "caller without permission could activate a grain for every key that it invents. Initial\n"
     "values and `migrate` steps always run before the hook, so move their effects into\n"
     "`on_activate`.",
     "message PageMsg { Title(Reply[String]) }\n"
     "@expose(views: [.Title])\n"
     "grain Page(name: String) implements PageMsg do\n"
     "    var title: String\n"
     "    on_activate do title = name end\n"
     "    on_authorize(caller) do caller.id == title end\n"
     "    receive do | Title(reply) => reply.send(title) end\n"
     "end\n"},
    {Code::S8005,
     "A panic returns a grain to its last commit. With `@persist(.interval)` or `.none`, that\n"
     "discards changes that other callers have seen acknowledged. Any caller who can make an\n"
     "exposed call panic, for example with a number that overflows, can do that at will. Store\n"
     "the grain after every turn, or keep the fields in a replicated session, which needs no\n"
     "write to the store. Mark a field `@transient` if losing it does no harm.",
     "message ScoreMsg { Add { points: i64 } }\n"
     "@expose(calls: [.Add])\n"
     "@persist(.interval(1.seconds))\n"
     "grain Score(team: String) implements ScoreMsg do\n"
     "    var total := 0\n"
     "    on_authorize do true end\n"
     "    receive do | Add { points } => total += points end\n"
     "end\n"},
    {Code::C0001,
     "The Janus language has this feature, but this version of janusc does not support it.", ""},
    {Code::C0002, "This is a bug in janusc. Please report it with the source that caused it.", ""},
    {Code::C0003,
     "The C++ compiler or the linker failed. An `extern` may not match its header, or\n"
     "janus.toml may not name the library or source that defines it. In a program without\n"
     "native code, this is a bug in janusc.",
     ""},
    {Code::C0004,
     "The runtime consists of components, and this program is built with only some of them. Add\n"
     "the missing one where the others are chosen: in `components` in janus.toml, in the option\n"
     "--components, or in the COMPONENTS of janus_add_sources().",
     ""},
};

} // namespace

Explanation const* explanation(Code code) noexcept
{
    auto const found = std::ranges::find(explanations, code, &Explanation::code);
    return found == std::end(explanations) ? nullptr : found;
}

std::string explanation_page(Code code)
{
    std::string page = fmt::format("{}: {}\n", name_of(code), info(code).title);
    Explanation const* const entry = explanation(code);
    if (!entry) {
        return page;
    }
    page += fmt::format("\n{}\n", entry->text);
    if (entry->example.empty()) {
        return page;
    }
    page += "\nFor example:\n\n";
    std::string_view rest = entry->example;
    while (!rest.empty()) {
        std::size_t const end = rest.find('\n');
        std::string_view const line = rest.substr(0, end);
        rest = end == std::string_view::npos ? "" : rest.substr(end + 1);
        page += fmt::format("{}{}\n", line.empty() ? "" : "    ", line);
    }
    return page;
}

} // namespace janus::diagnostics
