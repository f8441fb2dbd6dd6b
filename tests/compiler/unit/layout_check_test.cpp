// Tests which indentations contradict the parsed structure, and which are merely unusual.
#include "format/formatter.hpp"
#include "parsed_text.hpp"
#include "syntax/dump/dump.hpp"

#include <catch2.hpp>
#include <fmt/format.h>

#include <string>
#include <vector>

namespace {

using Problems = std::vector<std::string>;

Problems layout_problems(std::string text)
{
    return ParsedText(std::move(text)).problems();
}

/// Replaces the first `count` runs of `spaces` with tabs.
std::string with_tabs(std::string text, std::string const& spaces, int count = 1000)
{
    for (auto at = text.find(spaces); at != std::string::npos && count-- > 0;
         at = text.find(spaces)) {
        text.replace(at, spaces.size(), "\t");
    }
    return text;
}

std::string const loop_without_end = R"(actor A do
    receive do
        | Sum(reply) => do
            for n in 1..3 do
                sum += n
            reply.send(sum)
        end
    end
end
)";

/// Returns the text of every keyword, contextual keyword and punctuation mark.
std::vector<std::string> all_token_texts()
{
    using janus::syntax::TokenKind;
    std::vector<std::string> texts{">>", ">>="};
    for (auto kind = TokenKind::identifier; kind <= TokenKind::tilde;
         kind = static_cast<TokenKind>(static_cast<int>(kind) + 1)) {
        texts.emplace_back(janus::syntax::spelling(kind));
    }
    return texts;
}

/// Returns whether two aligned lines are accepted, but mean something else than with a `;`.
bool joins_silently(std::string const& first, std::string const& second)
{
    auto const program = [&](char const* separator) {
        return fmt::format("func f() do\n    {}{}\n    {}\nend\n", first, separator, second);
    };
    ParsedText const plain(program(""));
    return plain.problems().empty() && janus::syntax::dump(plain.module) !=
                                           janus::syntax::dump(ParsedText(program(";")).module);
}

} // namespace

TEST_CASE("a missing end is found with spaces, tabs or both", "[layout]")
{
    CHECK(layout_problems(loop_without_end) == Problems{"6:13 P0030"});
    CHECK(layout_problems(with_tabs(loop_without_end, "    ")) == Problems{"6:4 P0030"});
    CHECK(layout_problems(with_tabs(loop_without_end, "        ")) == Problems{"6:6 P0030"});
    CHECK(layout_problems(with_tabs(loop_without_end, "    ", 6)) == Problems{"6:13 P0030"});
}

TEST_CASE("the formatter leaves a file with a misplaced end alone", "[layout]")
{
    ParsedText const parsed(loop_without_end);
    CHECK_FALSE(janus::syntax::format(parsed.file, parsed.module).has_value());
}

TEST_CASE("a block of one line that lacks its end is found", "[layout]")
{
    CHECK(layout_problems(R"(actor A do
    receive do
        | Go => do
            if ready do start()
            report()
        end
    end
end)") == Problems{"5:13 P0030"});
}

TEST_CASE("a missing end is found where no statement follows it", "[layout]")
{
    CHECK(layout_problems(R"(actor A do
    receive do
        | Go => do
            while busy() do
                wait()
        end
    end
end)") == Problems{"6:9 P0030"});
}

TEST_CASE("an arm that falls into an inner match is found", "[layout]")
{
    CHECK(layout_problems(R"(actor A do
    receive do
        | Go(n) => match n do
            | 0 => stop()
        | other => skip()
    end
end)") == Problems{"5:9 P0030"});
}

TEST_CASE("an else that belongs to another if than it is aligned with is found", "[layout]")
{
    CHECK(layout_problems(R"(if a do
    if b do
        x()
else
    y()
end
end)") == Problems{"4:1 P0030"});
    CHECK(layout_problems(R"(if a do
    if b do
        x()
    end
    else
        y()
end)") == Problems{"5:5 P0030"});
}

TEST_CASE("a block that is closed too early is found", "[layout]")
{
    CHECK(layout_problems(R"(if a do
    x()
    end
    y())") == Problems{"4:5 P0030"});
    CHECK(layout_problems(R"(func f() do
    if a do x() end
        y()
end)") == Problems{"3:9 P0030"});
}

TEST_CASE("members that an end moves out of or into an actor are found", "[layout]")
{
    std::string const actor = "actor A do\n"
                              "    receive do\n"
                              "        | Go => go()\n"
                              "    end\n";
    CHECK(layout_problems(actor + "    func go() do end\n") == Problems{"5:5 P0030"});
    CHECK(layout_problems(actor + "on_stop do end\n") == Problems{"5:1 P0030"});
    CHECK(layout_problems(actor + "func go() do end\nend\n") == Problems{"5:1 P0030"});
    CHECK(layout_problems(actor + "func go() do end\n").empty());
}

TEST_CASE("unusual layouts that suggest no other blocks are accepted", "[layout]")
{
    auto const text =
        GENERATE(Catch::Generators::as<std::string>{},
                 // No indentation at all, or only in some blocks.
                 "func f() do\nif a do\nx()\nelse\ny()\nend\nz()\nend",
                 "func f() do\n  for x in xs do\n  g(x)\n  end\nend",
                 // An `end` that is indented like the body, or that follows the last statement.
                 "func f() do\n    if a do\n        x()\n        end\n    y() end",
                 // Stray lines and single spaces.
                 "func f() do\n    if a do\n        x()\nlog()\n    end\nend",
                 "func f() do\n    x()\nlog()\n    y()\nend",
                 "func f() do\n    if a do\n       x()\n   end\n     y()\nend",
                 // Blocks that open on a continuation line.
                 "func f() do\n    if a and\n           b do\n        x()\n    end\nend",
                 "g(1,\n  2, |x| do\n    h(x)\nend)",
                 "let n = if a do\n            1\n        else\n            2\n        end",
                 "let n = match a do\n    | 100 => do 1 end\n      | 5 => do 2 end\nend",
                 // A tab that stands for eight columns.
                 "func f() do\n    if a do\n\tx()\n        y()\n\tz()\n    end\nend",
                 // `after` aligned with its `receive`.
                 "actor A do\n  receive do\n    | Go => x()\n  after 5 => do\n    y()\n"
                 "  end\n  end\nend");
    CAPTURE(text);
    CHECK(layout_problems(text).empty());
}

TEST_CASE("no token at the end of a line swallows the next statement", "[layout]")
{
    for (std::string const& token : all_token_texts()) {
        for (char const* const start :
             {"", "a()", "a ", "let a ", "var a := b ", "return a ", "fail a ", "a = |x| x ",
              "a catch |e| b ", "defer a ", "requires a ", "spawn A ", "a() when b ", "a(); b "}) {
            CAPTURE(start, token);
            CHECK_FALSE(joins_silently(start + token, "next()"));
        }
    }
}

TEST_CASE("no line that could be a statement joins the line above", "[layout]")
{
    for (std::string const& token : all_token_texts()) {
        for (char const* const rest : {"b", " b", "b)", "b]", "b| c", " b end", "B(1)"}) {
            std::string const line = token + rest;
            if (layout_problems("func f() do\n    a;\n    " + line + "\nend\n").empty()) {
                CAPTURE(line);
                CHECK_FALSE(joins_silently("a()", line));
                CHECK_FALSE(joins_silently("let a = b?", line));
            }
        }
    }
}

TEST_CASE("a continuation line must be indented wherever its statement is", "[layout]")
{
    // `~` marks the continuation line.
    for (std::string text : {
             "let a = b +\n~c()\n",
             "pub const A = b +\n~c()\n",
             "let a = b\n    .get(0) ??\n~c()\n",
             "a ??\n\n// comment\n~do c() end\n",
             "f(|x| do\n    a ??\n    ~c()\nend)\n",
             "match a do\n    | 1 =>\n        b ??\n        ~c()\nend\n",
             "let a = P {\n    x: 1 +\n    ~y\n}\n",
             "if a do\n    b()\nelse\n    b ??\n    ~c()\nend\n",
             "actor A do\n    on_start do\n        a =\n        ~c()\n    end\nend\n",
             "test \"t\" do\n\ta ??\n\t~c()\nend\n",
         }) {
        CAPTURE(text);
        std::size_t const mark = text.find('~');
        Problems const problems = layout_problems(text.erase(mark, 1));
        CHECK((problems.size() == 1 && problems[0].ends_with("P0031")));
        ParsedText const indented(text.insert(mark, "  "));
        CHECK(indented.problems().empty());
        CHECK(
            layout_problems(janus::syntax::format(indented.file, indented.module).value()).empty());
    }
}
