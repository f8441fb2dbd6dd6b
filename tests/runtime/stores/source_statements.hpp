#pragma once
// Finds the SQL in the sources of an engine that a test has not executed. The database cannot tell,
// because the engines prepare a statement only when they first use it, and some never.

#include <catch2.hpp>

#include <filesystem>
#include <fstream>
#include <regex>
#include <set>
#include <sstream>

namespace source_statements {

/// Removes all that differs between the copies of a statement for several tables or buckets: the
/// ending of a table's name, numbers, white space and punctuation.
inline std::string outline_of(std::string_view sql)
{
    std::string outline;
    bool is_in_ending = false;
    for (char const byte : sql) {
        bool const is_letter = std::isalpha(static_cast<unsigned char>(byte)) != 0;
        is_in_ending = byte == '_' ? is_in_ending || outline.ends_with("grains")
                                   : is_in_ending && (is_letter || (byte >= '0' && byte <= '9'));
        if (is_letter && !is_in_ending) {
            outline += byte;
        }
    }
    return outline;
}

/// Returns the string literals of C++ code, and joins adjacent ones.
inline std::vector<std::string> literals_in(std::string_view code)
{
    std::vector<std::string> literals{""};
    for (std::size_t at = 0; at < code.size(); ++at) {
        std::string_view const rest = code.substr(at);
        if (rest.starts_with("//")) {
            at += rest.find('\n');
        } else if (rest.starts_with("R\"(")) {
            literals.back() += rest.substr(3, rest.find(")\"") - 3);
            at += rest.find(")\"") + 1;
        } else if (rest.starts_with('"') && code[at - 1] != '\'') {
            for (++at; code[at] != '"'; ++at) {
                at += code[at] == '\\' ? 1U : 0U;
                literals.back() += code[at];
            }
        } else if (rest[0] != ' ' && rest[0] != '\n' && !literals.back().empty()) {
            literals.emplace_back();
        }
    }
    return literals;
}

inline std::vector<std::string> split(std::string const& text, std::regex const& separator)
{
    return {std::sregex_token_iterator(text.begin(), text.end(), separator, -1), {}};
}

/// Returns whether one of the outlines has the fixed parts of `source` in their order. The other
/// parts are the fields of `fmt::format`, and the comments that `Tables::sql` replaces.
inline bool is_among(std::set<std::string> const& outlines, std::string const& source)
{
    static std::regex const variable_part(R"(\{+\w*\}+|/\*[^/]*\*/)");
    std::vector<std::string> parts = split(source, variable_part);
    std::ranges::transform(parts, parts.begin(), outline_of);
    return std::ranges::any_of(outlines, [&](std::string const& outline) {
        std::size_t at = 0;
        return std::ranges::all_of(
            parts, [&](auto const& part) { return (at = outline.find(part, at)) != outline.npos; });
    });
}

/// Returns whether a statement, or a part of it, can read a table that grows with the grains.
inline bool uses_row_table(std::string const& sql)
{
    static std::regex const use("(FROM|INTO|JOIN|UPDATE|UPDATE OR FAIL) "
                                "((janus_)?(grains|changes|pieces|claims)|janus_(tables|entries))");
    return !sql.ends_with("WHERE false") && std::regex_search(sql, use);
}

/// Returns the statements that use such a table, and that are not among `executed`.
inline std::vector<std::string> find_unused(std::string_view engine,
                                            std::set<std::string> const& executed)
{
    std::regex const end_of_statement(";");
    std::set<std::string> outlines;
    std::ranges::transform(executed, std::inserter(outlines, outlines.end()), outline_of);
    std::vector<std::string> unused;
    std::size_t count = 0;
    auto const folder = std::filesystem::path(JANUS_SOURCE_DIR "/runtime-lib/stores") / engine;
    for (auto const& file : std::filesystem::recursive_directory_iterator(folder)) {
        // A dump and the search for damage read every row on purpose.
        if (std::string const name = file.path().filename();
            !name.ends_with("pp") || name == "inspection.cpp") {
            continue;
        }
        std::stringstream code;
        code << std::ifstream(file.path()).rdbuf();
        for (std::string const& literal : literals_in(code.str())) {
            for (std::string const& statement : split(literal, end_of_statement)) {
                bool const is_relevant = uses_row_table(statement);
                count += is_relevant ? 1 : 0;
                if (is_relevant && !is_among(outlines, statement)) {
                    unused.push_back(statement);
                }
            }
        }
    }
    REQUIRE(count >= 20); // otherwise the tables have been renamed
    return unused;
}

} // namespace source_statements
