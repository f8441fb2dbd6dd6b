// The layout changes only white space, and the whole formatter keeps the syntax tree.
#include "format/formatter.hpp"
#include "parsed_text.hpp"
#include "syntax/dump/dump.hpp"
#include "syntax/lexer/lexer.hpp"

#include <catch2.hpp>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>

namespace {

std::string format(std::string const& text)
{
    ParsedText const parsed(text);
    return janus::syntax::format(parsed.file, parsed.module).value();
}

std::vector<std::string> comments(ParsedText const& parsed)
{
    std::vector<std::string> result;
    for (auto const& comment : parsed.module.comments) {
        result.push_back(std::string(comment.text) + (comment.own_line ? "" : " (trailing)"));
    }
    return result;
}

// Returns the sources in `syntax_cases`, several per file, and all programs of the project.
std::vector<std::string> all_sources()
{
    std::vector<std::string> texts;
    std::filesystem::path const root(JANUS_SOURCE_DIR "/tests");
    for (auto const& entry :
         std::filesystem::directory_iterator(root / "compiler/unit/syntax_cases")) {
        auto const text = read_file(entry.path());
        for (std::size_t at = 0; at < text.size();) {
            auto const end = std::min(text.find("==>\n", at), text.size());
            texts.push_back(text.substr(at, end - at));
            at = std::min(text.find("---\n", end), text.size());
            at = at == text.size() ? at : at + 4;
        }
    }
    for (auto const* const folder : {"language/seed", "language/run", "language/conformance",
                                     "compiler/ui", "compiler/golden", "../examples"}) {
        for (auto const& entry : std::filesystem::recursive_directory_iterator(root / folder)) {
            if (entry.path().extension() == ".jan") {
                texts.push_back(read_file(entry.path()));
            }
        }
    }
    return texts;
}

// Returns the text with the indentation removed from every line. The white space in a string that
// spans lines is a part of its value, and stays.
std::string without_indentation(std::string const& text)
{
    ParsedText parsed(text);
    auto const list = janus::syntax::lex(parsed.file, parsed.diagnostics).list;
    std::vector<bool> is_in_string(text.size());
    for (std::uint32_t index = 0; index < list.size(); ++index) {
        if (janus::syntax::is_string(list.kinds[index])) {
            std::fill(is_in_string.begin() + list.tokens[index].begin,
                      is_in_string.begin() + list.tokens[index].end, true);
        }
    }
    std::string result;
    bool at_line_start = true;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (at_line_start && !is_in_string[at] && (text[at] == ' ' || text[at] == '\t')) {
            continue;
        }
        result += text[at];
        at_line_start = text[at] == '\n';
    }
    return result;
}

void check_formatting(std::string const& text)
{
    CAPTURE(text);
    ParsedText const before(text);
    auto const formatted = janus::syntax::format(before.file, before.module);
    CHECK(formatted.has_value() == before.module.complete);
    if (formatted) {
        ParsedText const after(*formatted);
        CHECK(janus::syntax::dump(after.module) == janus::syntax::dump(before.module));
        CHECK(comments(after) == comments(before));
        CHECK(janus::syntax::format(after.file, after.module).value_or("") == *formatted);
    }
}

} // namespace

TEST_CASE("formatting keeps the tree and the comments and is idempotent", "[formatter]")
{
    auto const all = all_sources();
    REQUIRE(all.size() > 25);
    for (auto const& text : all) {
        check_formatting(text);
        // Multi-line strings and comments would change with their indentation.
        bool const verbatim = !ParsedText(text).module.complete ||
                              text.find("\"\"\"") != std::string::npos ||
                              text.find("/*") != std::string::npos;
        if (!verbatim) {
            check_formatting(without_indentation(text));
            // A continuation line needs its indentation.
            auto const problems = ParsedText(without_indentation(text)).problems();
            if (std::ranges::none_of(problems,
                                     [](auto const& one) { return one.ends_with("P0031"); })) {
                CHECK(format(without_indentation(text)) == format(text));
            }
        }
    }
}

TEST_CASE("the formatter produces the canonical layout", "[formatter]")
{
    auto const text = read_file(JANUS_SOURCE_DIR "/tests/compiler/unit/formatter_layout.txt");
    auto const middle = text.find("==>\n");
    REQUIRE(middle != std::string::npos);
    CHECK(format(text.substr(0, middle)) == text.substr(middle + 4));
}

TEST_CASE("an annotation is not the operand of what follows it", "[formatter]")
{
    std::string const text = "func book(@was(\"seat\") &mut place: i64) do\n"
                             "    @was(\"a\") (x, y) = step.run(\"b\", || (1, 2))?\n"
                             "    @was(\"c\") .Booked(step.run(\"d\", || 1)?)\n"
                             "end\n";
    CHECK(format(text) == text);
}

TEST_CASE("the brace of a literal before an else closes no branch", "[formatter]")
{
    std::string const text = "func main() do\n"
                             "    foo(|i| if i < 3 do fail Oops.Bad { at: i } else 2 end)\n"
                             "    let a: ??i64 = null\n"
                             "    if a == null do println(1) else println(2) end\n"
                             "    println(3)\n"
                             "end\n";
    CHECK(format(text) == text);
}

TEST_CASE("chains with blocks and comments, and an arm behind its match", "[formatter]")
{
    std::string const text = "func main() do\n"
                             "    xs\n"
                             "        .map(|x| x + 1)\n"
                             "        // those that are left\n"
                             "        .each(|w| do\n"
                             "            println(w)\n"
                             "        end)\n"
                             "    match x do | 1 | 2 => 3\n"
                             "        | _ => 4 end\n"
                             "end\n";
    CHECK(format(text) == text);
}

TEST_CASE("a variable called end closes no block", "[formatter]")
{
    std::string const text = "func main() do\n"
                             "    let end = 4\n"
                             "    println(1) when end < 5\n"
                             "    println(2)\n"
                             "end\n";
    CHECK(format(text) == text);
}

TEST_CASE("a keyword that names a field has no effect on the layout", "[formatter]")
{
    for (std::string_view const word : {"do", "end", "else", "if", "then", "match", "func", "and",
                                        "or", "not", "catch", "with", "struct", "receive"}) {
        std::string text;
        for (char const character : std::string_view("struct Rule {\n"
                                                     "    @: i64,\n"
                                                     "}\n"
                                                     "func main() do\n"
                                                     "    if true do\n"
                                                     "        let Rule { @: n } = make(@: 1)\n"
                                                     "        let m = rule?.@\n"
                                                     "        println(rule.@ - 1, Rule {\n"
                                                     "            @: 2,\n"
                                                     "        })\n"
                                                     "    else\n"
                                                     "        println(2)\n"
                                                     "    end\n"
                                                     "end\n")) {
            text += character == '@' ? word : std::string_view(&character, 1);
        }
        CHECK(format(without_indentation(text)) == text);
    }
}

TEST_CASE("what does not parse is left alone", "[formatter]")
{
    ParsedText const broken("let   = 5\n");
    CHECK(!janus::syntax::format(broken.file, broken.module));
    CHECK(format("").empty());
    CHECK(format("\n\n").empty());
    CHECK(format("let x = 1") == "let x = 1\n");
    CHECK(format("\xEF\xBB\xBF"
                 "let x=1\r\nlet y = 2\r\n") == "let x = 1\nlet y = 2\n");
}
