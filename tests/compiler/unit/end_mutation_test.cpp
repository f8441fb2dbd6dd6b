// Deleting or doubling an `end` in a real program gives a syntax error or the same program.
#include "parsed_text.hpp"
#include "syntax/dump/dump.hpp"
#include "syntax/lexer/lexer.hpp"

#include <catch2.hpp>

#include <filesystem>
#include <string>
#include <vector>

namespace {

struct ProgramText {
    std::string origin;
    std::string text;
};

/// Returns the programs below a folder of the project: its `.jan` files, and the Janus code blocks
/// of its `.md` files except those that are wrong on purpose.
std::vector<ProgramText> samples_in(std::string const& folder)
{
    std::vector<ProgramText> samples;
    for (auto const& entry :
         std::filesystem::recursive_directory_iterator(JANUS_SOURCE_DIR "/" + folder)) {
        if (entry.path().extension() == ".jan") {
            samples.push_back({entry.path().string(), read_file(entry.path())});
        } else if (entry.path().extension() == ".md") {
            auto const page = read_file(entry.path());
            for (auto at = page.find("\n```janus"); at != std::string::npos;
                 at = page.find("\n```janus", at + 1)) {
                auto const begin = page.find('\n', at + 1) + 1;
                if (!page.substr(at, begin - at).ends_with("wrong\n")) {
                    samples.push_back({entry.path().string(),
                                       page.substr(begin, page.find("```", begin) - begin)});
                }
            }
        }
    }
    return samples;
}

/// Replaces each `end` of the sample in turn, and returns how many there were.
std::size_t check_mutants(ProgramText const& sample, std::string const& replacement)
{
    CAPTURE(sample.origin, replacement);
    ParsedText original(sample.text);
    REQUIRE(original.problems().empty());
    auto const meaning = janus::syntax::dump(original.module);
    auto const tokens = janus::syntax::lex(original.file, original.diagnostics).list;
    std::size_t count = 0;
    for (std::uint32_t at = 0; at < tokens.size(); ++at) {
        if (tokens.kinds[at] != janus::syntax::TokenKind::keyword_end) {
            continue;
        }
        ++count;
        auto const offset = tokens.tokens[at].begin;
        ParsedText const mutant(std::string(sample.text).replace(offset, 3, replacement));
        if (!mutant.diagnostics.has_errors() && janus::syntax::dump(mutant.module) != meaning) {
            FAIL_CHECK("the `end` in line " << original.file.position(offset).line << " of\n"
                                            << sample.text);
        }
    }
    return count;
}

std::size_t check_folder(std::string const& folder, std::string const& replacement)
{
    std::size_t count = 0;
    for (ProgramText const& sample : samples_in(folder)) {
        count += check_mutants(sample, replacement);
    }
    return count;
}

} // namespace

TEST_CASE("deleting an end gives a diagnostic or the same program", "[layout]")
{
    CHECK(check_folder("examples", "") > 200);
    CHECK(check_folder("docs", "") > 200);
    CHECK(check_folder("tests/language/seed", "") > 20);
}

// Only the seed page leaves out an `end`, so only there can an extra one go unnoticed.
TEST_CASE("doubling an end gives a diagnostic or the same program", "[layout]")
{
    CHECK(check_folder("tests/language/seed", "end end") > 20);
}
