#include "sql/sqlite_operands.hpp"

#include <algorithm>

namespace janus::detail {

SqliteOperands::SqliteOperands(std::string_view code) : tokens(sqlite_tokens(code))
{
    scan_list(nowhere, 0);
}

bool SqliteOperands::is(std::size_t at, std::initializer_list<std::string_view> words) const
{
    return at < tokens.size() &&
           std::ranges::any_of(words, [&](auto word) { return tokens[at].is(word); });
}

std::string_view SqliteOperands::text(std::size_t begin, std::size_t end) const
{
    std::string_view const last = tokens[std::min(end, tokens.size()) - 1].text;
    return {tokens[begin].text.data(), last.data() + last.size()};
}

SqliteOperand const* SqliteOperands::starting_at(std::size_t at) const
{
    auto const found = all.find(at);
    return found != all.end() ? &found->second : nullptr;
}

SqliteOperand const* SqliteOperands::enclosing(std::size_t opener) const
{
    SqliteOperand const* found = starting_at(opener);
    found = found != nullptr ? found : starting_at(opener - 1);
    return found != nullptr && found->end == end_of(opener) ? found : nullptr;
}

std::vector<SqliteOperand const*> SqliteOperands::within(std::size_t opener) const
{
    std::vector<SqliteOperand const*> found;
    for (auto const& [begin, operand] : all) {
        if (operand.opener == opener) {
            found.push_back(&operand);
        }
    }
    return found;
}

bool SqliteOperands::begins_operand(std::size_t at) const
{
    return at < tokens.size() && !begins_clause(at) &&
           !is(at, {")", ",", "*", "=", "==", "!=", "<>", "<", "<=", ">", ">="}) &&
           !is(at, {"ALL", "AND", "AS", "BETWEEN", "DISTINCT", "FROM", "GLOB", "IN", "IS", "LIKE",
                    "NOT", "OR"});
}

bool SqliteOperands::begins_clause(std::size_t at) const
{
    return is(at, {"SELECT", "VALUES", "SET", "RETURNING", "WHERE", "ON", "HAVING", "LIMIT", "WHEN",
                   "THEN", "ELSE"}) ||
           (is(at, {"FROM"}) && !is(at - 1, {"DISTINCT"})) ||
           (is(at, {"BY"}) && is(at - 1, {"ORDER", "GROUP", "PARTITION"}));
}

std::size_t SqliteOperands::scan_list(std::size_t opener, std::size_t at)
{
    SqliteOperand next{.opener = opener, .clause = nowhere};
    // A column may be named `end`, so that word closes a CASE only after an operand.
    auto const is_closer = [&] {
        return is(opener, {"CASE"}) ? is(at, {"END"}) && next.end == at
                                    : opener != nowhere && is(at, {")"});
    };
    while (at < tokens.size() && !is_closer()) {
        if (begins_operand(at)) {
            next.begin = at;
            next.end = at = scan_operand(at);
            all.emplace(next.begin, next);
            continue;
        }
        if (begins_clause(at)) {
            next.clause = at;
            next.commas = 0;
        } else if (is(at, {","})) {
            ++next.commas;
        }
        ++at;
    }
    return ends_[opener] = at + 1;
}

std::size_t SqliteOperands::scan_operand(std::size_t at)
{
    for (;; ++at) {
        while (is(at, {"+", "-", "~"})) {
            ++at;
        }
        at = scan_term(at);
        while (is(at, {"COLLATE"})) {
            at += 2;
        }
        if (!is(at, {"+", "-", "*", "/", "%", "||", "|", "&", "<<", ">>", "->", "->>"})) {
            return at;
        }
    }
}

std::size_t SqliteOperands::scan_term(std::size_t at)
{
    if (is(at, {"(", "CASE"})) {
        return scan_list(at, at + 1);
    }
    for (++at; is(at, {"."});) {
        at += 2;
    }
    if (!is(at, {"("})) {
        return at;
    }
    at = scan_list(at, at + 1);
    while (is(at, {"FILTER", "OVER"})) {
        at = is(at + 1, {"("}) ? scan_list(at + 1, at + 2) : at + 2;
    }
    return at;
}

} // namespace janus::detail
