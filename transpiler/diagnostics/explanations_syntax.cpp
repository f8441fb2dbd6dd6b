#include "diagnostics/explanations.hpp"

#include <array>

namespace janus::diagnostics {

namespace {

constexpr auto syntax_table = std::to_array<Explanation>({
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
});

} // namespace

std::span<Explanation const> syntax_explanations() noexcept
{
    return syntax_table;
}

} // namespace janus::diagnostics
