#pragma once
// Converts Janus values to the text that `println` shows. Any thread may use it.

#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>

#include <janus/list.hpp>
#include <janus/string.hpp>
#include <janus/values/arithmetic/integer_types.hpp>
#include <janus/values/collections/index.hpp>
#include <janus/values/language/flags.hpp>
#include <janus/values/light_utilities.hpp>
#include <janus/values/memory/value_memory.hpp>
#include <janus/values/reflection/value_shape.hpp>
#include <janus/values/unit.hpp>

namespace janus {

/// Returns the text of any value, such as `Some(1)`, `null` or `Point { x: 1.0 }`. Floats have the
/// shortest exact form, strings are quoted inside containers, and errors show only their name. The
/// text is derived from the type's fields, unless the type has a member `to_text()`. A secret field
/// shows as `secret_mask`.
template <class T> String to_text(T const& value);

/// The text that is shown instead of the value of a `@secret` field.
inline constexpr std::string_view secret_mask = "<secret>";

/// Used by generated code. Returns `secret_mask` for a secret that would be logged.
template <class T> String masked(T const&)
{
    return secret_mask;
}

namespace detail {

/// These append the text of one scalar to `out`. `write_quoted` and `write_bytes` write Janus
/// literals, and `write_json_text` writes a JSON string.
void write_signed(std::string& out, i128 value);
void write_unsigned(std::string& out, u128 value);
void write_float(std::string& out, double value);
void write_float(std::string& out, float value);
void write_char(std::string& out, char32_t value);
void write_quoted(std::string& out, std::string_view text);
void write_json_text(std::string& out, std::string_view text);
void write_bytes(std::string& out, std::string_view bytes);
/// Appends a comma unless `is_first`, and then a JSON string and a colon.
void write_json_key(std::string& out, std::string_view text, bool is_first);

/// Appends the text of any value. With `nested`, as inside a container, a string is quoted.
template <class T> void write_text(std::string& out, T const& value, bool nested);

template <class T>
concept HasToText = requires(T const& value) {
    { value.to_text() } -> std::convertible_to<String>;
};

/// A type that implements Janus's `Display` has a `janus_text`, found by argument-dependent lookup.
template <class T>
concept HasCustomText = requires(T const& value) { janus_text(value); };

template <class T>
concept HasErrorName = requires(T const& value) {
    { value.name() } -> std::convertible_to<String>;
};

template <class T> void write_elements(std::string& out, T const& elements, char open, char close)
{
    out += open;
    bool first = true;
    for (auto const& element : elements) {
        out += first ? "" : ", ";
        first = false;
        write_text(out, element, /*nested=*/true);
    }
    out += close;
}

template <class T> void write_map(std::string& out, T const& entries)
{
    out += '{';
    bool first = true;
    for (auto const& [key, value] : entries) {
        out += first ? "" : ", ";
        first = false;
        write_text(out, key, /*nested=*/true);
        out += ": ";
        write_text(out, value, /*nested=*/true);
    }
    out += '}';
}

template <class T> void write_tuple(std::string& out, T const& tuple)
{
    out += '(';
    bool first = true;
    auto const write = [&](auto const& part) {
        out += first ? "" : ", ";
        first = false;
        write_text(out, part, /*nested=*/true);
    };
    std::apply([&](auto const&... parts) { (write(parts), ...); }, tuple);
    out += ')';
}

/// An archive that writes fields. Those named "0", "1", … are a tuple payload, which is written as
/// `(1, 2)` instead of ` { a: 1 }`.
class TextFields {
public:
    explicit TextFields(std::string& out) : out_(out) {}

    template <class T> TextFields& operator&(boost::serialization::nvp<T> const& field)
    {
        begin(field.name());
        detail::write_text(out_, field.const_value(), /*nested=*/true);
        return *this;
    }
    template <class T> TextFields& operator&(SecretField<T> const& field)
    {
        begin(field.name());
        out_ += secret_mask;
        return *this;
    }
    void finish() { out_ += is_first_ ? "" : is_positional_ ? ")" : " }"; }

private:
    void begin(std::string_view name)
    {
        if (is_first_) {
            is_positional_ = is_positional_field(name);
            out_ += is_positional_ ? "(" : " { ";
        } else {
            out_ += ", ";
        }
        is_first_ = false;
        if (!is_positional_) {
            out_ += name;
            out_ += ": ";
        }
    }

    std::string& out_;
    bool is_first_ = true;
    bool is_positional_ = false;
};

template <class T> void write_fields(std::string& out, T const& record)
{
    TextFields fields(out);
    detail::pass_fields(record, fields);
    fields.finish();
}

template <class T> void write_sum(std::string& out, T const& sum)
{
    if constexpr (ErrorType<T> && HasErrorName<T>) {
        out += String(sum.name()).view();
    } else {
        out += case_name(sum);
        if constexpr (!ErrorType<T>) {
            visit_case(sum, [&out](auto const& payload) { write_fields(out, payload); });
        }
    }
}

template <class T> void write_record(std::string& out, T const& record)
{
    if constexpr (HasTypeInfo<T>) {
        out += short_name(type_info<T>::name);
    }
    write_fields(out, record);
}

template <class T> void write_number(std::string& out, T value)
{
    if constexpr (std::is_floating_point_v<T>) {
        write_float(out, value);
    } else if constexpr (is_signed<T>) {
        write_signed(out, value);
    } else {
        write_unsigned(out, value);
    }
}

template <class T> void write_enum(std::string& out, T value)
{
    if constexpr (Flags<T>) {
        return write_flags(out, value);
    } else if constexpr (HasTypeInfo<T>) {
        if (auto const name = enum_name(value); !name.empty()) {
            out += name;
            return;
        }
    }
    write_number(out, static_cast<std::underlying_type_t<T>>(value));
}

template <class T> void write_result(std::string& out, T const& result)
{
    out += result.is_ok() ? "Ok(" : "Err(";
    if (result.is_ok()) {
        write_text(out, *result, /*nested=*/true);
    } else {
        write_text(out, result.error(), /*nested=*/true);
    }
    out += ')';
}

template <class T> void write_text(std::string& out, T const& value, bool nested)
{
    reserve_text(out, 0);
    if constexpr (HasCustomText<T>) {
        out += janus_text(value).view();
    } else if constexpr (std::is_same_v<T, bool>) {
        out += value ? "true" : "false";
    } else if constexpr (std::is_same_v<T, char32_t>) {
        write_char(out, value);
    } else if constexpr (Number<T>) {
        write_number(out, value);
    } else if constexpr (std::is_enum_v<T>) {
        write_enum(out, value);
    } else if constexpr (detail::Converts<T const&, std::string_view>) {
        reserve_text(out, std::string_view(value).size());
        if (nested) {
            write_quoted(out, value);
        } else {
            out += std::string_view(value);
        }
    } else if constexpr (std::is_same_v<T, Unit>) {
        out += "()";
    } else if constexpr (std::is_same_v<T, None>) {
        out += "null";
    } else if constexpr (std::is_same_v<T, Bytes>) {
        write_bytes(out, value.view());
    } else if constexpr (std::is_same_v<T, Duration> || std::is_same_v<T, Timestamp>) {
        write_signed(out, value.millis());
    } else if constexpr (HasToText<T>) {
        out += String(value.to_text()).view();
    } else if constexpr (std::is_same_v<T, Error>) {
        out += value.shown().view();
    } else if constexpr (OptionShape<T>) {
        if (value.is_some()) {
            out += "Some(";
            write_text(out, *value, /*nested=*/true);
            out += ')';
        } else {
            out += "null";
        }
    } else if constexpr (UniqueShape<T>) {
        write_text(out, value.value(), nested);
    } else if constexpr (BoxShape<T>) {
        write_text(out, *value, nested);
    } else if constexpr (ResultShape<T>) {
        write_result(out, value);
    } else if constexpr (ListLike<T> || SliceShape<T> || ArrayShape<T>) {
        write_elements(out, value, '[', ']');
    } else if constexpr (SetShape<T>) {
        write_elements(out, value, '{', '}');
    } else if constexpr (MapShape<T>) {
        write_map(out, value);
    } else if constexpr (TupleShape<T>) {
        write_tuple(out, value);
    } else if constexpr (Sum<T>) {
        write_sum(out, value);
    } else {
        static_assert(Record<T>, "this type has no text: give it `serialize` or `to_text()`");
        write_record(out, value);
    }
}

/// Writes a part of an interpolated string. The overload serves literals of every length.
template <class T> void write_part(std::string& out, T const& part)
{
    detail::write_text(out, part, /*nested=*/false);
}
inline void write_part(std::string& out, char const* literal)
{
    detail::write_text(out, std::string_view(literal), /*nested=*/false);
}

/// Returns the text that an Error keeps: `Other { code: 5 }`, or the result of the type's
/// `Display`.
template <class E> String describe_error(E const& error)
{
    if constexpr (HasCustomText<E>) {
        return janus_text(error);
    }
    std::string out(case_name(error));
    visit_case(error, [&out](auto const& payload) { write_fields(out, payload); });
    return String(out);
}

template <class K> [[noreturn]] void panic_key(K const& key, std::source_location where)
{
    std::string text = "key not found: ";
    write_text(text, key, /*nested=*/true);
    panic("P001", text, where);
}

} // namespace detail

template <class T> String to_text(T const& value)
{
    if constexpr (std::is_same_v<T, String>) {
        return value;
    } else {
        std::string out;
        detail::write_text(out, value, /*nested=*/false);
        return String(out);
    }
}

/// Concatenates the texts of the parts. Generated code uses it for interpolated strings.
template <class... Parts> String concat(Parts const&... parts)
{
    std::string out;
    (detail::write_part(out, parts), ...);
    return String(out);
}
/// Extends a long `head` in place. The parts may refer to `head`, which a panic leaves unchanged.
template <class... Parts> String concat(String&& head, Parts const&... parts)
{
    constexpr std::size_t max_copied_bytes = 256; // a copy of this size costs less than a growth
    if (head.view().size() <= max_copied_bytes) {
        return janus::concat(std::as_const(head), parts...);
    }
    return std::move(head) + janus::concat(parts...);
}

template <class Self, class T> String Sequence<Self, T>::join(String const& separator) const
{
    std::string out;
    bool first = true;
    for (T const& element : self()) {
        detail::reserve_text(out, separator.view().size());
        out += first ? std::string_view() : separator.view();
        first = false;
        detail::write_text(out, element, /*nested=*/false);
    }
    return String(out);
}

} // namespace janus
