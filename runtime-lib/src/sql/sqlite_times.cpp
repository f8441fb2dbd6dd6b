#include "sql/sqlite_times.hpp"

#include <algorithm>
#include <set>
#include <tuple>

#include <sqlite3.h>

#include "sql/errors.hpp"
#include "sql/sqlite_tokens.hpp"
#include "sql/value_text.hpp"

namespace janus::detail {

namespace {

constexpr char const* time_collation = "janus_time";

// Times come in their order, and all other texts before or after them, as their bytes suggest.
auto time_order_of(std::string_view text)
{
    std::optional<SqlTime> const read = parse_sql_time(text);
    return read ? std::tuple(1, read->time, read->finer_digits)
                : std::tuple(text < "1" ? 0 : 2, Timestamp(), text);
}

int compare_as_times(void*, int left_size, void const* left, int right_size, void const* right)
{
    auto const order_of = [](void const* text, int size) {
        return time_order_of({static_cast<char const*>(text), static_cast<std::size_t>(size)});
    };
    auto const order = order_of(left, left_size) <=> order_of(right, right_size);
    return order < 0 ? -1 : order > 0 ? 1 : 0;
}

/// Finds the places in a statement that need the collation.
class TimeOperands {
public:
    explicit TimeOperands(SqlStatement const& statement)
        : tokens_(sqlite_tokens(statement.code.view()))
    {
        for (std::size_t at = 0; at < tokens_.size(); ++at) {
            std::string_view const text = tokens_[at].text;
            if (text == "(") {
                open_.push_back(at);
            } else if (text == ")" && !open_.empty()) {
                open_.pop_back();
            } else if (text.starts_with('$')) {
                std::int64_t const number = String(text.substr(1)).to_int().unwrap_or(0);
                if (number >= 1 && number <= statement.values.len()) {
                    add_parameter(at, statement.values[number - 1]);
                }
            }
        }
    }

    std::set<char const*> ends; ///< Each points to the end of an operand.

private:
    // A position before the first token has wrapped around.
    bool is_among(std::size_t at, std::initializer_list<std::string_view> words) const
    {
        return at < tokens_.size() &&
               std::ranges::any_of(words, [&](auto word) { return tokens_[at].is(word); });
    }

    void add_after(std::size_t at)
    {
        if (at < tokens_.size()) {
            ends.insert(tokens_[at].text.data() + tokens_[at].text.size());
        }
    }

    // `IN` takes its collation from its left operand. A list reaches it through `json_each`.
    void add_parameter(std::size_t at, SqlValue const& value)
    {
        auto const is_date_call = [&](std::size_t open) {
            return is_among(open - 1, {"DATE", "TIME", "DATETIME", "JULIANDAY", "UNIXEPOCH",
                                       "STRFTIME", "TIMEDIFF"});
        };
        if (!holds_sql_time(value) || is_among(at + 1, {"COLLATE"}) ||
            std::ranges::any_of(open_, is_date_call)) {
            return;
        }
        bool const is_list = std::holds_alternative<SqlValue::Elements>(value.content);
        if (!is_list) {
            add_after(at);
        }
        for (auto open = open_.rbegin(); open != open_.rend(); ++open) {
            if (!is_list && is_among(*open + 1, {"SELECT", "WITH"})) {
                return;
            }
            if (is_among(*open - 1, {"IN"})) {
                return add_after(*open - (is_among(*open - 2, {"NOT"}) ? 3 : 2));
            }
        }
    }

    std::vector<SqliteToken> const tokens_;
    std::vector<std::size_t> open_; // the positions of the enclosing parentheses
};

} // namespace

void add_time_collation(sqlite3* connection)
{
    sqlite3_create_collation(connection, time_collation, SQLITE_UTF8, nullptr, &compare_as_times);
}

String with_time_collation(SqlStatement const& statement)
{
    if (std::ranges::none_of(statement.values, &holds_sql_time)) {
        return statement.code;
    }
    std::string_view const code = statement.code.view();
    std::string made;
    char const* copied = code.data();
    for (TimeOperands const operands(statement); char const* const end : operands.ends) {
        made.append(std::exchange(copied, end), end);
        made += fmt::format(" COLLATE {} ", time_collation);
    }
    return made.append(copied, code.data() + code.size());
}

// Only the compiled program shows what is compared. The instruction for a comparison names the
// collation in its operand P4, and the affinity of the column in P5.
void refuse_numeric_times(sqlite3* connection, std::string const& code)
{
    constexpr int collation_column = 5, flags_column = 6;
    constexpr int affinity_mask = 0x47, integer_affinity = 'D', real_affinity = 'E';
    if (code.find(time_collation) == code.npos) {
        return;
    }
    sqlite3_stmt* listing = nullptr;
    sqlite3_prepare_v2(connection, ("EXPLAIN " + code).c_str(), -1, &listing, nullptr);
    bool is_numeric = false;
    while (listing != nullptr && !is_numeric && sqlite3_step(listing) == SQLITE_ROW) {
        auto const* const operand =
            reinterpret_cast<char const*>(sqlite3_column_text(listing, collation_column));
        int const affinity = sqlite3_column_int(listing, flags_column) & affinity_mask;
        is_numeric = operand != nullptr && std::string_view(operand).starts_with(time_collation) &&
                     (affinity == integer_affinity || affinity == real_affinity);
    }
    sqlite3_finalize(listing);
    if (is_numeric) {
        throw sql_error<SqlError::Rejected>(
            "a `Timestamp` is compared with a column of numbers; convert the parameter with "
            "unixepoch() or julianday()");
    }
}

} // namespace janus::detail
