// Tests the table of old forms, and the rewriting of old syntax.
#include "parsed_text.hpp"
#include "syntax/canonical/rewrite.hpp"

#include <catch2.hpp>

#include <fmt/format.h>

TEST_CASE("the appendix lists every old form with its canonical form", "[old forms]")
{
    std::string page = read_file(JANUS_SOURCE_DIR "/docs/reference/old-forms.md");
    std::erase(page, '\\');
    for (janus::syntax::OldForm const& form : janus::syntax::old_forms()) {
        std::string const old = fmt::format("`{}`", form.old);
        std::string const cell =
            form.canonical.empty() ? "| Nothing |" : fmt::format("| `{}` |", form.canonical);
        bool is_listed = false;
        for (auto at = page.find(old); at != std::string::npos; at = page.find(old, at + 1)) {
            is_listed = is_listed || page.find(cell, at) < page.find('\n', at);
        }
        CAPTURE(old, cell);
        CHECK(is_listed);
    }
}

TEST_CASE("a rejected rewrite does not hold back the others", "[old forms]")
{
    auto const find = [](std::string const& text) {
        std::vector<janus::syntax::OldUse> uses;
        for (std::uint32_t at = 0; at < text.size(); ++at) {
            if (text[at] == 'o') {
                uses.emplace_back().edits.push_back({{0, at, at + 1}, "n"});
            }
        }
        return uses;
    };
    auto const accept = [](std::string const& text) { return text[2] == 'o'; };
    CHECK(janus::syntax::rewrite("oooooo o", find, accept) == "nnonnn n");
}
