#include "sql/sqlite_tokens.hpp"

#include <algorithm>

#include <janus/string.hpp>

#include "sql/statement_rules.hpp"

namespace janus::detail {

namespace {

std::size_t sqlite_token_length(std::string_view code)
{
    if (std::string_view("'\"`[").find(code[0]) != code.npos) {
        char const closing = code[0] == '[' ? ']' : code[0];
        std::size_t end = code.find(closing, 1);
        while (end != code.npos && closing != ']' && code.substr(end + 1).starts_with(closing)) {
            end = code.find(closing, end + 2);
        }
        return end == code.npos ? code.size() : end + 1;
    }
    auto const is_in_word = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '_' || c == '$' || (c & 0x80) != 0;
    };
    std::string_view const word(code.begin(), std::ranges::find_if_not(code, is_in_word));
    return std::max<std::size_t>(word.size(), 1);
}

} // namespace

bool SqliteToken::is(std::string_view word) const
{
    return text.size() == word.size() && String(text).eq_ignore_ascii_case(word);
}

std::vector<SqliteToken> sqlite_tokens(std::string_view code)
{
    std::vector<SqliteToken> tokens;
    for (code = skip_sql_spaces(code); !code.empty(); code = skip_sql_spaces(code)) {
        tokens.push_back({code.substr(0, sqlite_token_length(code))});
        code.remove_prefix(tokens.back().text.size());
    }
    return tokens;
}

} // namespace janus::detail
