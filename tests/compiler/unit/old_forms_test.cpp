// Tests the rewriting of old syntax.
#include "syntax/canonical/rewrite.hpp"

#include <catch2.hpp>

TEST_CASE("a rejected rewrite does not hold back the others", "[old forms]")
{
    auto const find = [](std::string const& text) {
        std::vector<janus::syntax::OldUse> uses;
        for (std::uint32_t at = 0; at < text.size(); ++at) {
            if (text[at] == 'o') {
                uses.emplace_back().push_back({{0, at, at + 1}, "n"});
            }
        }
        return uses;
    };
    auto const accept = [](std::string const& text) { return text[2] == 'o'; };
    CHECK(janus::syntax::rewrite("oooooo o", find, accept) == "nnonnn n");
}
