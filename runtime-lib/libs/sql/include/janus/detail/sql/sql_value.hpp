#pragma once
// Converts between Janus values and the parameters and columns of SQL.

#include <cstdint>
#include <limits>
#include <type_traits>
#include <variant>
#include <vector>

#include <janus/bytes.hpp>
#include <janus/detail/codec/enum_names.hpp>
#include <janus/option.hpp>
#include <janus/values/reflection/value_shape.hpp>
#include <janus/values/text/text.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

class JsonValue;

/// A parameter of a statement, or a value in a row. Any thread may use it.
struct SqlValue {
    /// An exact number that need not fit into 64 bits.
    struct Decimal {
        String digits; ///< The number in decimal notation.
        friend bool operator==(Decimal const&, Decimal const&) = default;
    };
    /// A JSON document.
    struct Json {
        String text; ///< The document, which a database need not have checked.
        friend bool operator==(Json const&, Json const&) = default;
    };
    /// The elements of a list.
    using Elements = std::vector<SqlValue>;

    /// Holds the value. The first alternative is NULL.
    std::variant<std::monostate, bool, std::int64_t, double, Decimal, String, Bytes, Timestamp,
                 Json, Elements>
        content;

    /// Returns the text that `println` shows. It omits the value, which may be secret.
    String to_text() const { return "sql.Value"; }
    bool operator==(SqlValue const& other) const;
};

/// Converts a number, `bool`, `String`, `Bytes`, `Timestamp`, `JsonValue` or enum, or an option, a
/// list or a `unique` type of those. An enum becomes the stored name of its case.
template <class T> SqlValue sql_value(T const& value)
{
    if constexpr (std::is_same_v<T, SqlValue>) {
        return value;
    } else if constexpr (std::is_same_v<T, JsonValue>) {
        return {SqlValue::Json{value.to_text()}};
    } else if constexpr (detail::OptionShape<T>) {
        return value.is_some() ? janus::sql_value(*value) : SqlValue();
    } else if constexpr (detail::UniqueShape<T>) {
        return janus::sql_value(value.value());
    } else if constexpr (detail::ListShape<T>) {
        SqlValue::Elements elements;
        for (auto const& element : value) {
            elements.push_back(janus::sql_value(element));
        }
        return {std::move(elements)};
    } else if constexpr (std::is_enum_v<T>) {
        for (std::size_t i = 0; i < std::size(type_info<T>::cases); ++i) {
            if (janus::is_same_case(type_info<T>::cases[i].value, value)) {
                return {String(detail::case_key<T>(i))};
            }
        }
        return {janus::to_text(value)};
    } else if constexpr (std::is_floating_point_v<T>) {
        return {static_cast<double>(value)};
    } else if constexpr (std::is_integral_v<T> && !std::is_same_v<T, bool>) {
        return std::in_range<std::int64_t>(value)
                   ? SqlValue{static_cast<std::int64_t>(value)}
                   : SqlValue{SqlValue::Decimal{janus::to_text(value)}};
    } else {
        return {value};
    }
}

namespace detail {

// Each of these returns false if `into` cannot hold the value.
bool try_read_sql(SqlValue const& from, bool& into);
bool try_read_sql(SqlValue const& from, std::int64_t& into);
bool try_read_sql(SqlValue const& from, std::uint64_t& into);
bool try_read_sql(SqlValue const& from, double& into);
bool try_read_sql(SqlValue const& from, float& into);
bool try_read_sql(SqlValue const& from, String& into);
bool try_read_sql(SqlValue const& from, Bytes& into);
bool try_read_sql(SqlValue const& from, Timestamp& into);
bool try_read_sql(SqlValue const& from, JsonValue& into);

/// What a column is read as. The same text may be a `String`, a time, a document or a list.
struct SqlShape {
    enum Element : std::uint8_t { plain, real, time, json };
    Element element = plain;
    bool is_list = false;
};

template <class T> constexpr SqlShape sql_shape_of()
{
    if constexpr (OptionShape<T>) {
        return sql_shape_of<typename T::value_type>();
    } else if constexpr (UniqueShape<T>) {
        return sql_shape_of<std::remove_cvref_t<decltype(std::declval<T>().value())>>();
    } else if constexpr (ListShape<T>) {
        using Element = std::remove_cvref_t<decltype(*std::declval<T const&>().begin())>;
        return {sql_shape_of<Element>().element, /*is_list=*/true};
    } else {
        return {std::is_floating_point_v<T>    ? SqlShape::real
                : std::is_same_v<T, Timestamp> ? SqlShape::time
                : std::is_same_v<T, JsonValue> ? SqlShape::json
                                               : SqlShape::plain};
    }
}

/// Reads the other types that `sql_value` accepts. Returns false if `into` cannot hold the value.
template <class T> bool try_read_sql(SqlValue const& from, T& into)
{
    if constexpr (std::is_same_v<T, SqlValue>) {
        into = from;
        return true;
    } else if constexpr (OptionShape<T>) {
        if (std::holds_alternative<std::monostate>(from.content)) {
            into = none;
            return true;
        }
        into = std::remove_cvref_t<decltype(*into)>{};
        return detail::try_read_sql(from, *into);
    } else if constexpr (UniqueShape<T>) {
        return detail::try_read_sql(from, into.value());
    } else if constexpr (ListShape<T>) {
        auto const* const elements = std::get_if<SqlValue::Elements>(&from.content);
        into.clear();
        for (std::size_t i = 0; elements != nullptr && i < elements->size(); ++i) {
            std::remove_cvref_t<decltype(*into.begin())> element{};
            if (!detail::try_read_sql((*elements)[i], element)) {
                return false;
            }
            into.push(std::move(element));
        }
        return elements != nullptr;
    } else if constexpr (std::is_enum_v<T>) {
        auto const* const name = std::get_if<String>(&from.content);
        for (std::size_t i = 0; name != nullptr && i < std::size(type_info<T>::cases); ++i) {
            if (case_key<T>(i) == name->view()) {
                into = type_info<T>::cases[i].value;
                return true;
            }
        }
        return false;
    } else {
        std::conditional_t<std::is_unsigned_v<T> && sizeof(T) == 8, std::uint64_t, std::int64_t>
            wide = 0;
        bool const fits = detail::try_read_sql(from, wide) && std::in_range<T>(wide);
        into = static_cast<T>(wide);
        return fits;
    }
}

/// Returns the name of the type that `try_read_sql` expects, for messages.
template <class T> String sql_type_name(T const& value)
{
    if constexpr (OptionShape<T>) {
        return "?" + detail::sql_type_name(std::remove_cvref_t<decltype(*value)>{});
    } else if constexpr (UniqueShape<T>) {
        return detail::sql_type_name(value.value());
    } else if constexpr (ListShape<T>) {
        return "[" + detail::sql_type_name(std::remove_cvref_t<decltype(*value.begin())>{}) + "]";
    } else if constexpr (std::is_enum_v<T>) {
        return short_name(type_info<T>::name);
    } else if constexpr (std::is_same_v<T, bool>) {
        return "bool";
    } else if constexpr (std::is_arithmetic_v<T>) {
        String const letter = std::is_floating_point_v<T> ? "f" : std::is_signed_v<T> ? "i" : "u";
        return letter + janus::to_text(std::int64_t{sizeof(T) * 8});
    } else {
        return std::is_same_v<T, String>      ? "String"
               : std::is_same_v<T, Bytes>     ? "Bytes"
               : std::is_same_v<T, JsonValue> ? "JsonValue"
                                              : "Timestamp";
    }
}

} // namespace detail

} // namespace janus
