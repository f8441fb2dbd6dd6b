#include "sql/sqlite_times.hpp"

#include <algorithm>
#include <set>
#include <tuple>

#include <sqlite3.h>

#include <janus/values/parse_error.hpp>

#include "sql/errors.hpp"
#include "sql/sqlite_operands.hpp"
#include "sql/value_text.hpp"

namespace janus::detail {

namespace {

int compare_as_times(void*, int left_size, void const* left, int right_size, void const* right)
{
    auto const order_of = [](void const* text, int size) {
        SqlTime const read =
            parse_sql_time({static_cast<char const*>(text), static_cast<std::size_t>(size)})
                .value_or(SqlTime());
        return std::tuple(read.time, read.finer_digits);
    };
    auto const order = order_of(left, left_size) <=> order_of(right, right_size);
    return order < 0 ? -1 : order > 0 ? 1 : 0;
}

// SQLite calls a collation only for two texts, so this function stops all other values before it.
void require_time(sqlite3_context* call, int, sqlite3_value** arguments)
{
    int const type = sqlite3_value_type(arguments[0]);
    auto const* const text = type == SQLITE_TEXT ? sqlite3_value_text(arguments[0]) : nullptr;
    if (type == SQLITE_NULL ||
        (text != nullptr &&
         parse_sql_time({reinterpret_cast<char const*>(text),
                         static_cast<std::size_t>(sqlite3_value_bytes(arguments[0]))}))) {
        return sqlite3_result_value(call, arguments[0]);
    }
    sqlite3_result_error(call,
                         "a `Timestamp` is compared with a value that is not the text of a time; "
                         "for numbers, convert the parameter with unixepoch() or julianday()",
                         -1);
}

/// Follows each time outwards through the expressions that pass it on, until it has a known use.
class TimeRewriter {
public:
    TimeRewriter(sqlite3* connection, SqlStatement const& statement)
        : connection_(connection), statement_(statement), code_(statement.code.view())
    {
        for (auto const& [begin, operand] : code_.all) {
            find_comparison(operand);
        }
        for (std::size_t at = 0; at < code_.tokens.size(); ++at) {
            if (SqlValue const* const value = time_at(at)) {
                parameter_ = at;
                std::holds_alternative<SqlValue::Elements>(value->content) ? add_list(at)
                                                                           : add_parameter(at);
            }
        }
    }

    /// Returns the text of the statement, with the checks added.
    std::string rewritten() const
    {
        std::map<char const*, std::string> additions;
        for (Operand const* const operand : checked_) {
            std::string_view const span = text_of(*operand);
            additions[span.data()] += " janus_time(";
            additions[span.data() + span.size()].insert(0, ") COLLATE janus_time ");
        }
        std::string_view const text = code_.text(0, code_.tokens.size());
        std::string made;
        char const* copied = text.data();
        for (auto const& [place, added] : additions) {
            made.append(std::exchange(copied, place), place) += added;
        }
        return made.append(copied, text.data() + text.size());
    }

private:
    using Operand = SqliteOperand;
    using Operands = std::vector<Operand const*>;
    static constexpr std::size_t nowhere = SqliteOperands::nowhere;

    std::string_view text_of(Operand const& one) const { return code_.text(one.begin, one.end); }

    SqlValue const* time_at(std::size_t at) const
    {
        std::string_view const text = code_.tokens[at].text;
        std::int64_t const number =
            text.starts_with('$') ? String(text.substr(1)).to_int().unwrap_or(0) : 0;
        List<SqlValue> const& values = statement_.values;
        return number >= 1 && number <= values.len() && holds_sql_time(values[number - 1])
                   ? &values[number - 1]
                   : nullptr;
    }

    [[noreturn]] void refuse() const
    {
        throw sql_error<SqlError::Rejected>(
            "SQLite would take a time in {} for text at this place; compare or store the parameter "
            "itself, write IN (SELECT value FROM json_each(...)) for a list, or convert it with "
            "strftime(), unixepoch() or julianday()",
            code_.tokens[parameter_].text);
    }

    bool is_assigned(Operand const& one) const
    {
        return code_.is(one.clause, {"SET"}) && code_.is(one.begin - 1, {"SET", ","});
    }

    /// Returns the elements of a list in parentheses, or nothing if the operand is something else.
    Operands elements_of(Operand const& one) const
    {
        bool const is_list = code_.is(one.begin, {"("}) && code_.enclosing(one.begin) == &one;
        Operands const elements = is_list ? code_.within(one.begin) : Operands();
        auto const is_element = [this](Operand const* part) { return is_whole_element(*part); };
        return std::ranges::all_of(elements, is_element) ? elements : Operands();
    }

    bool is_whole_element(Operand const& one) const
    {
        return one.clause == nowhere && code_.is(one.begin - 1, {"(", ","}) &&
               code_.is(one.end, {")", ","});
    }

    /// Records the comparison that begins with this operand, if there is one.
    void find_comparison(Operand const& left)
    {
        std::size_t at = left.end + (code_.is(left.end, {"NOT"}) ? 1 : 0);
        Operands sides{&left, code_.starting_at(at + 1)};
        if (code_.is(at, {"IS"})) {
            while (code_.is(at + 1, {"NOT", "DISTINCT", "FROM"})) {
                ++at;
            }
            sides[1] = code_.starting_at(at + 1);
        } else if (sides[1] != nullptr && code_.is(at, {"BETWEEN"})) {
            sides.push_back(code_.starting_at(sides[1]->end + 1));
        } else if (sides[1] != nullptr && code_.is(at, {"IN"})) {
            sides = elements_of(*sides[1]);
            sides.insert(sides.begin(), &left);
        } else if (!code_.is(at, {"=", "==", "!=", "<>", "<", "<=", ">", ">="}) ||
                   is_assigned(left)) {
            return;
        }
        if (sides.size() > 1 && std::ranges::count(sides, nullptr) == 0) {
            add_comparison(sides);
        }
    }

    // Row values are compared by their elements.
    void add_comparison(Operands const& sides)
    {
        std::size_t const width = elements_of(*sides[0]).size();
        if (width < 2) {
            return comparisons_.push_back(sides);
        }
        std::vector<Operands> columns(width);
        for (Operand const* const side : sides) {
            Operands const elements = elements_of(*side);
            if (elements.size() != width) {
                return;
            }
            for (std::size_t column = 0; column < width; ++column) {
                columns[column].push_back(elements[column]);
            }
        }
        comparisons_.insert(comparisons_.end(), columns.begin(), columns.end());
    }

    void add_list(std::size_t at)
    {
        if (!code_.is(at - 2, {"JSON_EACH", "JSON_TREE", "JSON_EXTRACT"})) {
            return;
        }
        bool const is_plain = code_.is(at - 4, {"VALUE"}) && code_.is(at - 3, {"FROM"});
        std::size_t const left_end = at - (code_.is(at - 8, {"NOT"}) ? 8 : 7);
        auto const left = std::ranges::find_if(
            code_.all, [&](auto const& entry) { return entry.second.end == left_end; });
        if (is_plain && code_.is(at - 7, {"IN"}) && code_.is(at + 2, {")"}) &&
            left != code_.all.end()) {
            checked_.insert(&left->second);
        } else if (!is_plain || at + 2 != code_.tokens.size() || !code_.starting_at(at - 4) ||
                   !try_store(*code_.starting_at(at - 4))) {
            refuse();
        }
    }

    void add_parameter(std::size_t at)
    {
        Operand const* time = code_.starting_at(at);
        if (time == nullptr || time->end != at + 1) {
            refuse();
        }
        // The program may use the text that it has asked for in any way.
        bool is_text = false;
        for (; time != nullptr; time = passed_on(*time)) {
            if (try_compare(*time) || (!is_text && try_store(*time)) ||
                is_argument_of(
                    *time, {"DATE", "TIME", "JULIANDAY", "UNIXEPOCH", "STRFTIME", "TIMEDIFF"})) {
                return;
            }
            is_text = is_text || is_argument_of(*time, {"DATETIME"}) || is_cast_to_text(*time);
        }
        if (!is_text) {
            refuse();
        }
    }

    bool is_argument_of(Operand const& one, std::initializer_list<std::string_view> names) const
    {
        return is_whole_element(one) && code_.is(one.opener - 1, names);
    }

    bool is_cast_to_text(Operand const& one) const
    {
        return code_.is(one.begin - 2, {"CAST"}) && code_.is(one.end, {"AS"}) &&
               code_.is(one.end + 1, {"TEXT"});
    }

    /// Returns the operand whose value may be this time, or null.
    Operand const* passed_on(Operand const& time)
    {
        Operand const* const outer =
            time.opener != nowhere ? code_.enclosing(time.opener) : nullptr;
        if (outer == nullptr) {
            return nullptr;
        }
        if (is_argument_of(time, {"MIN", "MAX", "NULLIF"})) {
            Operands const arguments = code_.within(time.opener);
            checked_.insert(arguments.begin(), arguments.end());
            return outer;
        }
        bool const is_result_of_case = code_.is(time.begin - 1, {"THEN", "ELSE"}) &&
                                       code_.is(time.end, {"WHEN", "ELSE", "END"});
        return is_result_of_case || is_cast_to_text(time) || elements_of(*outer).size() == 1 ||
                       is_argument_of(time, {"COALESCE", "IFNULL", "IIF", "DATETIME"})
                   ? outer
                   : nullptr;
    }

    bool try_compare(Operand const& time)
    {
        bool is_compared = false;
        for (Operands const& sides : comparisons_) {
            if (std::ranges::count(sides, &time) != 0) {
                checked_.insert(sides.begin(), sides.end());
                is_compared = true;
            }
        }
        return is_compared;
    }

    /// Returns whether the time is written to a column or returned to the program.
    bool try_store(Operand const& time)
    {
        Operand const* const target = code_.starting_at(time.begin - 2);
        Operand const* const row = code_.starting_at(time.opener);
        if (time.opener == nowhere && target != nullptr && is_assigned(*target)) {
            refuse_numeric_column(text_of(*target), 0);
            return true;
        }
        Operand const& element = row != nullptr && is_whole_element(time) ? *row : time;
        if (element.opener != nowhere ||
            !code_.is(element.begin - 1, {"SELECT", "DISTINCT", "VALUES", "RETURNING", ","}) ||
            (&element == &time ? !code_.is(time.clause, {"SELECT", "RETURNING"})
                               : !code_.is(row->clause, {"VALUES"})) ||
            code_.is(element.end, {"IN", "NOT", "LIKE", "GLOB"}) || has_set_operator()) {
            return false;
        }
        if (!code_.is(time.clause, {"RETURNING"})) {
            refuse_numeric_column({}, time.commas);
        }
        if (code_.is(time.end, {"AS"})) {
            checked_.insert(&time); // A condition may name the result.
        }
        return true;
    }

    bool has_set_operator() const
    {
        return std::ranges::any_of(code_.all, [this](auto const& entry) {
            return entry.second.opener == nowhere && !code_.is(entry.first + 1, {"ALL"}) &&
                   code_.is(entry.first, {"UNION", "INTERSECT", "EXCEPT"});
        });
    }

    /// Checks the column at `position` among `columns` of the table that the statement changes.
    /// An empty `columns` stands for those of the INSERT.
    void refuse_numeric_column(std::string_view columns, std::size_t position) const
    {
        std::size_t at = 0;
        while (at < code_.tokens.size() && !code_.is(at++, {"INTO", "UPDATE"})) {
        }
        at += code_.is(at, {"OR"}) ? 2U : 0U;
        if (at >= code_.tokens.size()) {
            return;
        }
        std::size_t end = at + (code_.is(at + 1, {"."}) ? 3 : 1);
        std::string_view const table = code_.text(at, end);
        end += code_.is(end, {"AS"}) ? 2U : 0U;
        if (columns.empty()) {
            columns = code_.is(end, {"("}) ? code_.text(end + 1, code_.end_of(end) - 1) : "*";
        }
        sqlite3_stmt* query = nullptr;
        sqlite3_prepare_v2(connection_, fmt::format("SELECT {} FROM {}", columns, table).c_str(),
                           -1, &query, nullptr);
        char const* const declared = sqlite3_column_decltype(query, static_cast<int>(position));
        String const type = String(declared != nullptr ? declared : "").to_ascii_uppercase();
        sqlite3_finalize(query);
        if (type.contains("INT") || type.contains("REAL") || type.contains("FLOA") ||
            type.contains("DOUB")) {
            throw sql_error<SqlError::Rejected>(
                "the `Timestamp` in {} is written to a column of numbers; convert the parameter "
                "with unixepoch() or julianday()",
                code_.tokens[parameter_].text);
        }
    }

    sqlite3* const connection_;
    SqlStatement const& statement_;
    SqliteOperands const code_;
    std::size_t parameter_ = 0;         // the token whose time is being followed
    std::vector<Operands> comparisons_; // the operands that are compared with each other
    std::set<Operand const*> checked_;  // the operands that must be times
};

} // namespace

void add_time_comparison(sqlite3* connection)
{
    sqlite3_create_collation(connection, "janus_time", SQLITE_UTF8, nullptr, &compare_as_times);
    sqlite3_create_function(connection, "janus_time", 1, SQLITE_UTF8 | SQLITE_DETERMINISTIC,
                            nullptr, &require_time, nullptr, nullptr);
}

std::string with_time_comparisons(sqlite3* connection, SqlStatement const& statement)
{
    return TimeRewriter(connection, statement).rewritten();
}

std::string time_parameters_of(SqlStatement const& statement)
{
    std::string kinds;
    for (SqlValue const& value : statement.values) {
        bool const is_list = std::holds_alternative<SqlValue::Elements>(value.content);
        kinds += !holds_sql_time(value) ? '-' : is_list ? 'L' : 'T';
    }
    return kinds.erase(kinds.find_last_not_of('-') + 1);
}

} // namespace janus::detail
