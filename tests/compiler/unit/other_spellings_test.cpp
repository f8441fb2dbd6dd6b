// Each construct has one syntax. Another spelling gets one error, which shows the right form.
#include "parsed_text.hpp"

#include <catch2.hpp>

namespace {

struct Spelling {
    char const* source;
    char const* advice;
};

auto const spellings = std::vector<Spelling>{
    {"var x = 1", "declared with `:=`"},
    {"var x: i64 = 1", "declared with `:=`"},
    {"var (a, b) = pair", "declared with `:=`"},
    {"actor A do\n  var n: i64 = 0\nend", "declared with `:=`"},
    {"let x := 1", "write `=`"},
    {"using f := open() do end", "write `=`"},
    {"x := 1", "`let name = …` or `var name := …`"},
    {"let mut x = 1", "`var name := …`"},
    {"fn f() do end", "write `func`"},
    {"impl P {\n  fn f(self) do end\n}", "write `func`"},
    {"let f = fn(x: i64) do x end", "`|x| x + 1`"},
    {"xs.map(fn(x: i64) -> i64 do x end)", "`|x| x + 1`"},
    {"func f(g: func(i64) -> i64) do end", "begins with `fn`"},
    {"func f() !void do end", "`->`"},
    {"func f() {\n  g()\n}", "`do … end`"},
    {"func f()\n{\n  g()\n}", "`do`"},
    {"if a { b() }", "`do … end`"},
    {"if a {\n  b()\n} else if c {\n  d()\n} else {\n  e()\n}", "`do … end`"},
    {"if a {\n  b()\n}\nelse {\n  e()\n}", "`do … end`"},
    {"while a { b() }", "`do … end`"},
    {"loop { b() }", "`do … end`"},
    {"for x in xs {\n  b()\n}", "`do … end`"},
    {"match x {\n  1 => a,\n  _ => b,\n}", "`do … end`"},
    {"match x do\n  | 1 => { a() }\nend", "`do … end`"},
    {"let f = |x| { g(x) }", "`do … end`"},
    {"actor A {\n  var n := 0\n}", "`do … end`"},
    {"actor A do\n  receive {\n    | m => f()\n  }\nend", "`do … end`"},
    {"test \"t\" { f() }", "`do … end`"},
    {"struct S do\n  x: i64\nend", "`{ … }`"},
    {"enum E do A, B end", "`{ … }`"},
    {"impl S do\n  func f(self) do end\nend", "`{ … }`"},
    {"if a then b() end", "write `do`"},
    {"let x = if a b else c", "expected `do`"},
    {"if (a) return", "expected `do`"},
    {"if a do\n  b()\nelse do\n  c()\nend", "remove `do`"},
    {"if a do b() end else do c() end", "remove it"},
    {"if a do\n  if b do\n    c()\n  end else if d do\n    e()\n  end\nend", "remove it"},
    {"match x do\n  1 => a()\nend", "`| pattern => …`"},
    {"match x do\n  case 1 => a()\nend", "begins with `|`"},
    {"match x do\n  | 1 => a(),\n  | 2 => b()\nend", "remove it"},
    {"match x do\n  | 1 -> a()\nend", "write `=>`"},
    {"match x do\n  | n if n > 1 => a()\nend", "`when`"},
    {"match x do\n  | 1 => a()\n  | else => b()\nend", "`_`"},
    {"actor A do\n  receive do\n    Ping => f()\n  end\nend", "`| pattern => …`"},
    {"select do\n  timeout(1) => f()\nend", "`do … end`"},
    {"for xs do |x|\n  f(x)\nend", "`for x in xs do`"},
    {"f() catch e do g(e) end", "`catch |e|`"},
    {"f() catch do |e| g(e) end", "`catch |e| do`"},
    {"f() or do |e|\n  g(e)\nend", "`catch |e| do`"},
    {"let y = try f()", "`call()?`"},
    {"let y = !x", "write `not`"},
    {"if !x do f() end", "write `not`"},
    {"f(a, !x)", "write `not`"},
    {"let y = a and !x", "write `not`"},
    {"let c = Color::Red", "write `.`"},
    {"import std::math", "write `.`"},
    {"let p = P { x = 1 }", "`field: value`"},
    {"f(.{ x: 1 })", "without the dot"},
    {"let xs = []i64{1, 2}", "`[1, 2]`"},
    {"let x: i64? = null", "`?T`"},
    {"func f() -> [String?] do end", "`?T`"},
    {"struct S { m: HashMap[String, i64?] }", "`?T`"},
    {"let s: Set<i64> = f()", "`Name[T]`"},
    {"let s: Set(i64) = f()", "`Name[T]`"},
    {"func f<T>(x: T) do end", "`Name[T]`"},
    {"struct Box<T> { x: T }", "`Name[T]`"},
    {"export func f() do end", "write `pub`"},
    {"spec \"t\" do end", "write `test`"},
    {"package shop", "write `module`"},
    {"union U { A(i64) }", "write `enum`"},
    {"enum U { A: i64 }", "`Variant(Type)`"},
    {"type P = struct { x: i64 }", "`struct Name { … }`"},
    {"xs.map { |x| x + 1 }", "`xs.map(|x| x + 1)`"},
    {"xs.each do |x|\n  f(x)\nend", "inside the `(…)`"},
    {"println \"a\", b", "`println(…)`"},
    {"let ys = xs[1:2]", "`xs[a..<b]`"},
    {"profile :core", "`{.profile: core.}`"},
    {"{.inline.}\nfunc f() do end", "`@name`"},
    {"import \"std/math\"", "`import folder.file`"},
    {"actor A do\n  init do f() end\nend", "`on_start`"},
};

} // namespace

TEST_CASE("another spelling of a construct gets one error with the right form", "[parser][errors]")
{
    auto const spelling = GENERATE(from_range(spellings));
    CAPTURE(spelling.source);
    ParsedText const parsed(std::string(spelling.source) + "\n");
    INFO(parsed.rendered());
    CHECK(parsed.problems().size() == 1);
    CHECK(parsed.rendered().find(spelling.advice) != std::string::npos);
    CHECK_FALSE(parsed.module.complete);
}
