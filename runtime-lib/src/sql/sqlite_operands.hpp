#pragma once
// Finds the operands in the text of an SQLite statement. SQLite has no interface for its syntax
// tree, and this is not a parser: it only needs to be right for statements that SQLite accepts.

#include <initializer_list>
#include <map>

#include "sql/sqlite_tokens.hpp"

namespace janus::detail {

/// An expression that binds more tightly than a comparison. Positions are indexes of tokens.
struct SqliteOperand {
    std::size_t begin = 0;
    std::size_t end = 0;    ///< The position after the last token.
    std::size_t opener = 0; ///< The parenthesis or the CASE around it, or `nowhere`.
    std::size_t clause = 0; ///< The keyword of its clause within `opener`, or `nowhere`.
    std::size_t commas = 0; ///< The number of commas between that keyword or opener and `begin`.
};

class SqliteOperands {
public:
    static constexpr std::size_t nowhere = SIZE_MAX / 2;

    /// `code` must outlive this object.
    explicit SqliteOperands(std::string_view code);

    /// Returns whether the token is one of these. Any position may be passed.
    bool is(std::size_t at, std::initializer_list<std::string_view> words) const;
    /// Returns the text from the token at `begin` to the one before `end`.
    std::string_view text(std::size_t begin, std::size_t end) const;
    /// Returns the operand that begins with this token, or null.
    SqliteOperand const* starting_at(std::size_t at) const;
    /// Returns the operand that is exactly a call, a CASE or a pair of parentheses, or null.
    SqliteOperand const* enclosing(std::size_t opener) const;
    /// Returns the position after the token that closes a parenthesis or a CASE.
    std::size_t end_of(std::size_t opener) const { return ends_.at(opener); }
    /// Returns the operands directly within a pair of parentheses or a CASE.
    std::vector<SqliteOperand const*> within(std::size_t opener) const;

    std::vector<SqliteToken> const tokens;
    std::map<std::size_t, SqliteOperand> all; ///< By `begin`.

private:
    // Each of these returns the position after what it has read.
    std::size_t scan_list(std::size_t opener, std::size_t at);
    std::size_t scan_operand(std::size_t at);
    std::size_t scan_term(std::size_t at);

    bool begins_operand(std::size_t at) const;
    bool begins_clause(std::size_t at) const;

    std::map<std::size_t, std::size_t> ends_; // the position after the closer of each opener
};

} // namespace janus::detail
