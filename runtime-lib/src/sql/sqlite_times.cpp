#include "sql/sqlite_times.hpp"

#include <algorithm>
#include <map>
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

/// Finds what must be added to a statement, and refuses a time that the collation cannot follow.
class TimeOperands {
public:
    explicit TimeOperands(SqlStatement const& statement)
        : values_(statement.values), tokens_(sqlite_tokens(statement.code.view()))
    {
        for (std::size_t at = 0; at < tokens_.size(); ++at) {
            Level& level = levels_.back();
            if (is_among(at, {"("})) {
                levels_.push_back({at});
            } else if (is_among(at, {")"}) && levels_.size() > 1) {
                levels_.pop_back();
            } else if (is_among(at, {","}) && level.first_comma == 0) {
                level.first_comma = at;
            } else if (is_among(at, {"SELECT", "VALUES"})) {
                level.is_query = level.is_in_results = true;
            } else if (is_among(at, {"FROM", "WHERE"}) && !is_among(at - 1, {"DISTINCT"})) {
                level.is_in_results = false;
            } else if (is_among(at, {"BETWEEN"})) {
                level.is_in_between = true;
            } else if (is_among(at, {"AND"}) && std::exchange(level.is_in_between, false)) {
                continue;
            } else if (is_time(at) && !is_among(at + 1, {"COLLATE"})) {
                add_parameter(at);
            }
            if (is_among(at, {"WHERE", "ON", "AND", "OR", "("})) {
                add_bounds(at + 1);
            }
        }
    }

    struct Addition {
        bool has_collation = false;
        std::string bounds;
    };
    std::map<char const*, Addition> additions; ///< By the end of the token that they follow.

private:
    // The statement, or a pair of parentheses in it.
    struct Level {
        std::size_t open = 0;
        std::size_t first_comma = 0;
        bool is_query = false;
        bool is_in_results = false;
        bool is_in_between = false;
    };

    // A position before the first token has wrapped around.
    bool is_among(std::size_t at, std::initializer_list<std::string_view> words) const
    {
        return at < tokens_.size() &&
               std::ranges::any_of(words, [&](auto word) { return tokens_[at].is(word); });
    }

    SqlValue const* parameter(std::size_t at) const
    {
        bool const is_parameter = at < tokens_.size() && tokens_[at].text.starts_with('$');
        std::int64_t const number =
            is_parameter ? String(tokens_[at].text.substr(1)).to_int().unwrap_or(0) : 0;
        return number >= 1 && number <= values_.len() ? &values_[number - 1] : nullptr;
    }

    bool is_time(std::size_t at) const { return parameter(at) && holds_sql_time(*parameter(at)); }
    bool is_list(std::size_t at) const
    {
        return std::holds_alternative<SqlValue::Elements>(parameter(at)->content);
    }

    Addition& after(std::size_t at)
    {
        std::string_view const text = tokens_[std::min(at, tokens_.size() - 1)].text;
        return additions[text.data() + text.size()];
    }

    // `IN` takes its collation from its left operand.
    void add_to_in(std::size_t open)
    {
        after(open - (is_among(open - 2, {"NOT"}) ? 3 : 2)).has_collation = true;
    }

    [[noreturn]] void refuse(std::size_t at) const
    {
        throw sql_error<SqlError::Rejected>(
            "SQLite would take a time in {0} for text once it is the result of a query; {1}",
            tokens_[at].text,
            is_list(at) ? "write IN (SELECT value FROM json_each(...))"
                        : "compare the parameter itself, or choose its form with strftime()");
    }

    void add_list(std::size_t at)
    {
        if (!is_among(at - 2, {"JSON_EACH", "JSON_TREE", "JSON_EXTRACT"})) {
            return;
        }
        bool const is_plain = is_among(at - 4, {"VALUE"}) && is_among(at - 3, {"FROM"});
        if (is_plain && is_among(at - 7, {"IN"}) && is_among(at + 2, {")"})) {
            add_to_in(at - 6);
        } else if (!is_plain || at + 2 != tokens_.size()) {
            refuse(at);
        }
    }

    bool has_set_operator() const
    {
        for (std::size_t at = 0; at < tokens_.size(); ++at) {
            if (is_among(at, {"UNION", "INTERSECT", "EXCEPT"}) && !is_among(at + 1, {"ALL"})) {
                return true;
            }
        }
        return false;
    }

    void add_parameter(std::size_t at)
    {
        if (is_list(at)) {
            return add_list(at);
        }
        bool is_compared = is_among(at - 1, {"<", ">", "=", "BETWEEN", "AND"}) ||
                           is_among(at + 1, {"<", ">", "=", "!", "BETWEEN"});
        for (std::size_t depth = levels_.size(); depth-- > 0 && !is_compared;) {
            Level const& level = levels_[depth];
            if (level.is_query) {
                if (level.is_in_results && (depth > 0 || has_set_operator())) {
                    refuse(at);
                }
                break;
            }
            if (is_among(level.open - 1, {"DATE", "TIME", "DATETIME", "JULIANDAY", "UNIXEPOCH",
                                          "STRFTIME", "TIMEDIFF"})) {
                return;
            }
            // These functions take their collation from their first argument.
            if (is_among(level.open - 1, {"MIN", "MAX", "NULLIF"}) && level.first_comma != 0) {
                after(level.first_comma - 1).has_collation = true;
            } else if (is_among(level.open - 1, {"IN"})) {
                add_to_in(level.open);
                is_compared = true;
            }
        }
        after(at).has_collation = true;
    }

    // Consumes a column or a parameter, and returns its text.
    std::string take_operand(std::size_t& at) const
    {
        std::string text;
        while (at < tokens_.size() &&
               (text.empty() || text.ends_with('.') || is_among(at, {"."}))) {
            text += tokens_[at++].text;
        }
        return text;
    }

    // No index has the collation. However, every form begins with a date that is at most one day
    // from that in UTC, so a condition on a column implies bounds for its text.
    void add_bounds(std::size_t at)
    {
        std::size_t const left_at = at;
        std::string const left = take_operand(at);
        std::string sign;
        while (is_among(at, {"<", ">", "="})) {
            sign += tokens_[at++].text;
        }
        bool const is_between = sign.empty() && is_among(at, {"BETWEEN"});
        std::size_t const right_at = is_between ? ++at : at;
        std::string const right = take_operand(at);
        if (is_between ? !is_among(at++, {"AND"}) || take_operand(at).empty()
                       : sign.empty() || sign == "<>" || sign == "<<" || sign == ">>") {
            return;
        }
        if (at < tokens_.size() && !is_among(at, {")", "AND", "OR", "WHERE", "GROUP", "ORDER",
                                                  "LIMIT", "RETURNING", "UNION", "JOIN", "LEFT"})) {
            return;
        }
        auto const add = [&](std::string const& column, std::size_t time, bool is_lower) {
            if (is_time(time) && !is_list(time) && column != "(") {
                after(at - 1).bounds += fmt::format(
                    fmt::runtime(is_lower ? " AND {} >= coalesce(date({}, '-1 day'), '') "
                                          : " AND {} < coalesce(date({}, '+2 days'), ':') "),
                    column, tokens_[time].text);
            }
        };
        for (bool const is_lower : {true, false}) {
            if (is_between) {
                add(left, is_lower ? right_at : at - 1, is_lower);
            } else if (sign[0] != (is_lower ? '<' : '>')) {
                add(left, right_at, is_lower);
                add(right, left_at, !is_lower);
            }
        }
    }

    List<SqlValue> const& values_;
    std::vector<SqliteToken> const tokens_;
    std::vector<Level> levels_{1};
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
    for (TimeOperands const operands(statement); auto const& [end, added] : operands.additions) {
        made.append(std::exchange(copied, end), end);
        made += added.has_collation ? fmt::format(" COLLATE {} ", time_collation) : "";
        made += added.bounds;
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
