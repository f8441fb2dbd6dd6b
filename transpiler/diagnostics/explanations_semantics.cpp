#include "diagnostics/explanations.hpp"

#include <array>

namespace janus::diagnostics {

namespace {

constexpr auto semantic_table = std::to_array<Explanation>({
    {Code::S0001,
     "No binding, field or variant of this name can be seen here. Names are looked for in the\n"
     "function, the file, files given together with it, imported modules and the prelude.",
     "func main() do\n"
     "    println(nobody)\n"
     "end\n"},
    {Code::S0002, "No function of this name can be seen here.",
     "func main() do\n"
     "    missing(1)\n"
     "end\n"},
    {Code::S0003,
     "No type of this name can be seen here. Declare it, or import the module that does.",
     "func show(message: Message) do\n"
     "end\n"},
    {Code::S0004, "`let` binds once. A binding that is assigned to later is declared with `var`.",
     "func main() do\n"
     "    let count = 1\n"
     "    count = 2\n"
     "    println(count)\n"
     "end\n"},
    {Code::S0005,
     "The operator does not apply to values of this type, or the call of an `async` function "
     "lacks\n"
     "its `await`.",
     "func main() do\n"
     "    println(\"a\" * true)\n"
     "end\n"},
    {Code::S0006, "Several functions fit this call equally well. Convert an argument with `as`.",
     ""},
    {Code::S0008,
     "A name is declared once in each scope, and once among the files of a program. Rename one of\n"
     "the two.",
     "struct Point { x: i64 }\n"
     "struct Point { y: i64 }\n"},
    {Code::S0009, "The function does not return a value of this type.", ""},
    {Code::S0010,
     "A function with a result must give one on every path: by `return`, or as the value of its "
     "last\n"
     "expression. An `impl` must have every method of its trait that has no body there.",
     "func size(n: i64) -> String do\n"
     "    let large = n > 3\n"
     "end\n"},
    {Code::S0012,
     "Asking, sleeping and other waiting cannot happen in guards, default values, contracts,\n"
     "initialisers of modules and `on_crash`. Wait before, and use the result here.",
     ""},
    {Code::S0100,
     "Each file has a profile, `:core`, `:service` or `:cluster`, that says what it may use. Raise "
     "it\n"
     "with `{.profile: cluster.}` at the top, or with --profile.",
     "{.profile: core.}\n"
     "message M { Ping }\n"},
    {Code::S0101,
     "The function needs a context with a capability that the one it gets does not have, or there "
     "is\n"
     "no context here. Pass one with `f(x) with ctx`, or declare the function around it `with "
     "ctx`.",
     "func load(path: String) -> String with ctx where ctx.has(.fs_read) do\n"
     "    return path\n"
     "end\n"
     "func main() do\n"
     "    let ctx = Context.new().only(.net_connect)\n"
     "    println(load(\"a\") with ctx)\n"
     "end\n"},
    {Code::S1101, "Several functions fit this call equally well.", ""},
    {Code::S1102, "No function of this name takes arguments of these types, or this many.", ""},
    {Code::S2001,
     "The value is of another type than the place it goes to. Between number types nothing is\n"
     "converted silently unless it always fits; `as` converts, and checks.",
     "func main() do\n"
     "    let count: i64 = \"one\"\n"
     "    println(count)\n"
     "end\n"},
    {Code::S2002,
     "Nothing says what type this is. Write it down: `let xs: [i64] = []`. Enums and messages have "
     "no\n"
     "zero value, so a `var` of such a type needs an initialiser.",
     "func main() do\n"
     "    let nothing = []\n"
     "    println(1)\n"
     "end\n"},
    {Code::S2003, "The type lacks a trait that the generic function or type asks for.", ""},
    {Code::S2030,
     "JSON holds data. Functions, `&dyn` and handles such as an `ActorRef` cannot be written, and\n"
     "a type cannot be read if its JSON does not tell the whole value, as for `T ! E` and `??T`.\n"
     "A field that is a function is left out, so it needs a default to be read.",
     "struct Job { name: String, on_done: fn() }\n"
     "func main() do println(json.decode[Job](\"{}\").is_ok()) end\n"},
    {Code::S2031,
     "Generic code is translated differently if a method that it calls through a bound may change\n"
     "`self`. `janusc emit` translates each module on its own, so the module must be able to see\n"
     "that. Write `&mut self` in the trait.",
     ""},
    {Code::S2032,
     "Without a header, an `extern func` takes numbers, `bool`, `char`, plain enums, `&mut` of\n"
     "these (a pointer) and `String` (a `char const*`). It returns nothing, or one of the first "
     "four.",
     "extern func getenv(name: String) -> String\n"},
    {Code::S3001,
     "Nobody knows whether the context has what the function needs, and the function could not "
     "report\n"
     "that it lacks it. Ask first: `if ctx.has(.fs_read) do`; or let the function return an error "
     "union.",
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
     "Messages carry copies, so everything in them must be sendable: numbers, strings, collections "
     "and\n"
     "structs of these, actor references, replies, and functions that share no `var`. Borrowed "
     "values are not.",
     "message Msg { Look { at: []i64 } }\n"},
    {Code::S3010,
     "A method that changes a collection was given a function that changes the same collection.\n"
     "One of the two changes would be lost. Make one change after the other.",
     "func main() do\n"
     "    var numbers = [2, 1]\n"
     "    numbers.sort_by(|a, b| do\n"
     "        numbers.push(a)\n"
     "        a < b\n"
     "    end)\n"
     "end\n"},
    {Code::S3011,
     "A view of a list that is itself an element of a collection may be passed to a function or\n"
     "bound with `let`. It cannot be kept elsewhere, because a later copy of the collection would\n"
     "see what is written through it. Keep a list, `[T]`, or lend the element with `&mut`.",
     "struct Cursor { row: []i64 }\n"
     "func main() do\n"
     "    var grid = [[1, 2]]\n"
     "    let cursor = Cursor { row: grid[0] }\n"
     "    println(cursor.row)\n"
     "end\n"},
    {Code::S3012,
     "Collections call `eq`, `compare` and `hash` while they are searched or rearranged, so these\n"
     "methods may not change a variable that holds values of their own type.",
     "struct Key { id: i64 }\n"
     "var keys: [Key] = []\n"
     "impl Ord for Key {\n"
     "    func compare(self, other: Key) -> i64 do\n"
     "        keys.clear()\n"
     "        self.id - other.id\n"
     "    end\n"
     "}\n"
     "func main() do keys.sort() end\n"},
    {Code::S4001,
     "An import is looked for beside the importing file, then below the module root, then in the\n"
     "folders given with -I, as NAME.jan or NAME/mod.jan.",
     "import nowhere\n"},
    {Code::S4003,
     "Modules import each other in a circle. Move what both need into a third one, or name the "
     "files\n"
     "together as one program: those see each other without imports.",
     ""},
    {Code::S4004, "The name exists in that module, but is not declared `pub` there.", ""},
    {Code::S5001,
     "A `match` covers every value. Add an arm for what is missing, or `_ => ...` for the rest.",
     "enum Color { Red, Green }\n"
     "func name(color: Color) -> String do\n"
     "    match color {\n"
     "        Color.Red => \"red\",\n"
     "    }\n"
     "end\n"},
    {Code::S5002, "An earlier arm takes everything this one could match.", ""},
    {Code::S5003, "The pattern can never match a value of this type.", ""},
    {Code::W0002,
     "Nothing of this import is used. The warning is off unless -WW0002 switches it on.", ""},
    {Code::W0004, "This spelling is understood, but no longer the usual one.", ""},
    {Code::W0006,
     "The protocol has variants that no arm of `receive` takes. Such messages become dead letters, "
     "and\n"
     "an ask fails with `Unhandled`. With --strict-receive this is an error.",
     "message LampMsg { On, Off }\n"
     "actor Lamp implements LampMsg do\n"
     "    receive do\n"
     "        | On => do println(\"on\") end\n"
     "    end\n"
     "end\n"},
    {Code::W0007, "A value that no arm matches is passed over in silence.", ""},
    {Code::W0008,
     "A value that is or contains an error is dropped. Handle the error with `catch`, or pass it\n"
     "on with `?`. To ignore it on purpose, write `_ = …`.",
     "error E { Bad }\n"
     "func risky() -> i64 ! E do\n"
     "    fail E.Bad\n"
     "end\n"
     "func main() do\n"
     "    risky()\n"
     "end\n"},
    {Code::W0009, "A task and its parent share a variable and may race. Use a channel.", ""},
    {Code::W0010, "Two functions take the same types, so a call could mean either.", ""},
    {Code::W0011, "The capability is spelled almost like a known one.", ""},
    {Code::W0012, "`-x ** y` is `(-x) ** y`. Parentheses say which is meant.", ""},
    {Code::W0013,
     "A name in a pattern that is neither a case nor a constant matches every value. This one is\n"
     "never used, and it resembles a case, hides another value or starts with a capital letter.",
     "enum Light { red, green }\n"
     "func main() do\n"
     "    match Light.red do\n"
     "        red => println(\"stop\")\n"
     "        gren => println(\"go\")\n"
     "    end\n"
     "end\n"},
    {Code::W0014, "Whoever asked gets the error `NoReply`: the value of an arm is no answer.",
     "message CounterMsg { Get(Reply[i64]) }\n"
     "actor Counter implements CounterMsg do\n"
     "    var count = 0\n"
     "    receive do\n"
     "        | Get(reply) => count\n"
     "    end\n"
     "end\n"
     "func main() do println((spawn Counter).ask(.Get) ?? -1) end\n"},
    {Code::W0015,
     "`total += f()` reads `total`, waits for `f`, and writes the sum. What another task adds "
     "while "
     "it\n"
     "waits is lost. Wait first, and add then: `let n = f()`, `total += n`.",
     "func items(shelf: i64) -> i64 do\n"
     "    sleep(5)\n"
     "    return shelf\n"
     "end\n"
     "func main() do\n"
     "    var total = 0\n"
     "    nursery do\n"
     "        for shelf in 1..3 do spawn do total += items(shelf) end end\n"
     "    end\n"
     "    println(total)\n"
     "end\n"},
    {Code::W0020,
     "An element is lent to a call that also moves or copies the element's collection. The call\n"
     "then works on an element of its own, which is written back when the call returns. Reading\n"
     "the collection before that shows the old value. Pass the position or key instead.",
     "var numbers = [1]\n"
     "func grow(first: &mut i64) do\n"
     "    numbers.push(2)\n"
     "    first = 9\n"
     "    println(numbers)\n"
     "end\n"
     "func main() do grow(&mut numbers[0]) end\n"},
    {Code::W0016,
     "A reminder calls the hook `on_reminder`. In a grain without that hook it never fires.\n"
     "Add `on_reminder(name, scheduled_at) do … end` to the grain.",
     "message JobMsg { Arm }\n"
     "grain Job implements JobMsg do\n"
     "    receive do | Arm => self.remind(\"nightly\", after: 60000) end\n"
     "end\n"
     "func main() do Job().send(.Arm) end\n"},
    {Code::W0017,
     "A hook is written without `func`. With `func` it is an ordinary function, which the\n"
     "runtime never calls. Write `on_start do … end`.",
     "actor Greeter do\n"
     "    func on_start() do println(\"hello\") end\n"
     "end\n"
     "func main() do spawn Greeter end\n"},
    {Code::W0024,
     "The expression only computes a value, and nothing uses that value. Often an assignment, a\n"
     "`return` or the result type of the function is missing.",
     "func main() do\n"
     "    var names = [\"Grace\", \"Ada\"]\n"
     "    names.sorted()\n"
     "    println(names)\n"
     "end\n"},
    {Code::W0025,
     "The statement follows a `return`, `fail`, `break` or `continue` in the same block. The "
     "value\n"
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
     "    var grid = [[0]]\n"
     "    var row = grid[0]\n"
     "    row.push(1)\n"
     "    println(grid)\n"
     "end\n"},
    {Code::C0001, "Janus has this, but this version of janusc does not.", ""},
    {Code::C0002, "A fault of janusc itself. Please report it with the source that caused it.", ""},
    {Code::C0003,
     "The C++ compiler refused the generated code. Unless an `extern` does not match its header "
     "this is\n"
     "a fault of janusc.",
     ""},
});

} // namespace

std::span<Explanation const> semantic_explanations() noexcept
{
    return semantic_table;
}

} // namespace janus::diagnostics
