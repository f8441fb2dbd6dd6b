// What both engines share: the members of SqlError, and the check that refuses statements which
// would disturb a pooled connection. The check looks only at keywords, and parses no SQL.
#include "sql/connection.hpp"

#include <algorithm>

#include <janus/detail/wire/error_codec.hpp>

namespace janus {

constinit ErrorCodec const type_info<SqlError>::codec = error_codec<SqlError>();
template Error detail::declared_error(SqlError const&);

String SqlError::message() const
{
    String text;
    detail::visit_case(*this, [&](auto const& payload) { text = payload.message; });
    return text;
}

String SqlError::sqlstate() const
{
    String code;
    detail::visit_case(*this, [&](auto const& payload) { code = payload.sqlstate; });
    return code;
}

String janus_text(SqlError const& error)
{
    return fmt::format("{}: {}", case_name(error), error.message().view());
}

SqlError detail::in_sql_context(std::string_view context, SqlError error)
{
    visit_case(error, [&](auto& payload) {
        payload.message = fmt::format("{}: {}", context, payload.message.view());
    });
    return error;
}

} // namespace janus

namespace janus::detail {

namespace {

// Removes the next word from `text`, and returns it in upper case.
String take_sql_keyword(std::string_view& text)
{
    text = skip_sql_spaces(text);
    auto const is_letter = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
    };
    std::string_view const word(text.begin(), std::ranges::find_if_not(text, is_letter));
    text.remove_prefix(word.size());
    return String(word).to_ascii_uppercase();
}

bool is_keyword_among(String const& word, std::initializer_list<std::string_view> keywords)
{
    return std::ranges::find(keywords, word.view()) != keywords.end();
}

} // namespace

SqlError lost_sql_reply(bool may_commit, std::string_view cause)
{
    return may_commit ? sql_error<SqlError::OutcomeUnknown>(
                            "{}; any changes may or may not have been committed", cause)
                      : sql_error<SqlError::Unavailable>("{}; nothing was committed", cause);
}

std::string_view skip_sql_spaces(std::string_view text)
{
    for (;;) {
        text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n\f\v;"), text.size()));
        if (!text.starts_with("--") && !text.starts_with("/*")) {
            return text;
        }
        std::string_view const closing = text[0] == '-' ? "\n" : "*/";
        std::size_t const end = text.find(closing, 2);
        text.remove_prefix(end == text.npos ? text.size() : end + closing.size());
    }
}

String first_sql_keyword(std::string_view text)
{
    return take_sql_keyword(text);
}

bool is_sql_data_statement(std::string_view text)
{
    return is_keyword_among(take_sql_keyword(text),
                            {"SELECT", "INSERT", "REPLACE", "UPDATE", "DELETE", "WITH"});
}

void check_sql_statement(std::string_view text, bool is_read_only)
{
    using Rejected = SqlError::Rejected;
    if (skip_sql_spaces(text).empty() || text.find('\0') != text.npos) {
        throw sql_error<Rejected>("the statement is empty, or contains a NUL character");
    }
    String const lower = String(text).to_ascii_lowercase();
    if (lower.contains("pg_advisory_lock") || lower.contains("pg_try_advisory_lock")) {
        throw sql_error<Rejected>("a session lock would end when the connection returns to the "
                                  "pool; use pg_advisory_xact_lock in a transaction");
    }
    String const word = take_sql_keyword(text);
    if (is_keyword_among(word, {"SELECT", "WITH", "VALUES", "TABLE", "EXPLAIN", "SHOW"}) ||
        (word.is_empty() && text.starts_with('('))) {
        return;
    }
    if (word.is_empty()) {
        throw sql_error<Rejected>("the statement does not begin with a keyword");
    }
    if (is_read_only) {
        throw sql_error<Rejected>("the database is read-only, so it cannot run {}", word.view());
    }
    if (is_keyword_among(word, {"BEGIN", "START", "COMMIT", "END", "ROLLBACK", "ABORT", "SAVEPOINT",
                                "RELEASE"})) {
        throw sql_error<Rejected>("{} cannot be a statement; use the method `transaction`",
                                  word.view());
    }
    if (word == "COPY" && (lower.contains("stdin") || lower.contains("stdout"))) {
        throw sql_error<Rejected>(
            "COPY cannot exchange data with the program; use INSERT or SELECT");
    }
    if (is_keyword_among(word, {"RESET", "DISCARD", "PREPARE", "DEALLOCATE", "LISTEN", "ATTACH"}) ||
        (word == "SET" &&
         !is_keyword_among(take_sql_keyword(text), {"LOCAL", "TRANSACTION", "CONSTRAINTS"}))) {
        throw sql_error<Rejected>("{} would change one connection for all users of the pool{}",
                                  word.view(),
                                  word == "SET" ? "; use SET LOCAL in a transaction" : "");
    }
}

} // namespace janus::detail
