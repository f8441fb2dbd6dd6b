#pragma once
// The JSON in which `http_api` sends values and their changes; see docs/internals/api.md. Any
// thread may use these functions.

#include <string>
#include <unordered_map>
#include <vector>

#include <janus/json_decode.hpp>
#include <janus/values/identical.hpp>

#ifdef JANUS_HAS_API
#define JANUS_NEEDS_API
#else
#define JANUS_NEEDS_API JANUS_ABSENT("api")
#endif

namespace janus {

namespace detail {

/// Is thrown for a number that JavaScript would round.
struct UnsafeNumber {};

JANUS_NEEDS_API void write_api_scalar(std::string& out, std::int64_t value);
JANUS_NEEDS_API void write_api_scalar(std::string& out, double value);
JANUS_NEEDS_API void write_api_scalar(std::string& out, float value);
JANUS_NEEDS_API void write_api_scalar(std::string& out, Duration value);
JANUS_NEEDS_API void write_api_scalar(std::string& out, Timestamp value);
JANUS_NEEDS_API void write_api_scalar(std::string& out, JsonValue const& value);
/// Turns the value that begins at `start` into a delta that replaces any other value.
JANUS_NEEDS_API void make_replacement(std::string& out, std::size_t start);
/// Writes a delta that appends, if the string has only grown. Returns whether it has.
JANUS_NEEDS_API bool try_write_growth(std::string& out, String const& before, String const& after);

template <class T>
concept ArrayInApi = ListLike<T> || ArrayShape<T> || SetShape<T>;
template <class T>
concept ScalarInApi = std::is_arithmetic_v<T> || Integer<T> || std::is_enum_v<T> ||
                      Among<T, String, Bytes, Duration, Timestamp, JsonValue, Unit, None>;

/// Appends the JSON of a value. Throws UnsafeNumber, and throws ValueTooLarge if a collection has a
/// further element when `out` already exceeds `max_bytes`.
template <class T>
void write_api(std::string& out, T const& value, std::size_t max_bytes = SIZE_MAX);
/// Appends a delta and returns true, or appends nothing if both values have the same JSON.
template <class T> bool write_api_delta(std::string& out, T const& before, T const& after);

inline void check_text_size(std::string const& text, std::size_t max_bytes)
{
    if (text.size() > max_bytes) {
        throw ValueTooLarge{};
    }
}

/// Returns the key of a map as a JSON string.
template <class K> std::string api_key(K const& key, std::size_t max_bytes = SIZE_MAX)
{
    if constexpr (UniqueShape<K>) {
        return detail::api_key(key.value(), max_bytes);
    } else {
        std::string text;
        if constexpr (Integer<K>) {
            write_number(text, key);
        } else {
            detail::write_api(text, key, max_bytes);
        }
        if (is_json_text<K> || (Sum<K> && text.starts_with('"'))) {
            return text;
        }
        std::string quoted;
        write_json_text(quoted, text);
        return quoted;
    }
}

struct FieldShape {
    std::size_t count = 0;
    bool is_positional = false;
};

template <class T> FieldShape shape_of_fields(T const& record)
{
    FieldShape shape;
    for_each_field(record, [&](std::string_view name, auto const&) {
        shape = {shape.count + 1, name[0] >= '0' && name[0] <= '9'};
    });
    return shape;
}

/// `record` is an `Owner`, or the payload of its case `case_name`.
template <class Owner, class T>
void write_api_members(std::string& out, JsonParts& parts, T const& record,
                       std::string_view case_name, std::size_t max_bytes)
{
    for_each_field(record, [&](std::string_view name, auto const& field) {
        parts.key(json_name<Owner>(case_name, name));
        detail::write_api(out, field, max_bytes);
    });
}

template <class Owner, class T>
void write_api_fields(std::string& out, T const& record, std::string_view case_name,
                      std::size_t max_bytes)
{
    FieldShape const shape = detail::shape_of_fields(record);
    if (!shape.is_positional) {
        JsonParts parts(out, '{', '}');
        return detail::write_api_members<Owner>(out, parts, record, case_name, max_bytes);
    }
    char const* separator = shape.count == 1 ? "" : "[";
    for_each_field(record, [&](std::string_view, auto const& field) {
        out += std::exchange(separator, ",");
        detail::write_api(out, field, max_bytes);
    });
    out += shape.count == 1 ? "" : "]";
}

template <class T> void write_api_sum(std::string& out, T const& sum, std::size_t max_bytes)
{
    std::string_view const name = json_name<T>({}, case_name(sum));
    visit_case(sum, [&](auto const& payload) {
        if constexpr (TaggedInJson<T>) {
            JsonParts parts(out, '{', '}');
            parts.key(type_info<T>::json_tag);
            write_json_text(out, name);
            // The fields, or the case's only struct, form an object that then loses its braces.
            std::size_t const start = out.size();
            detail::write_api_fields<T>(out, payload, case_name(sum), max_bytes);
            out[start] = ',';
            out.resize(out.size() == start + 2 ? start : out.size() - 1);
        } else if (detail::shape_of_fields(payload).count == 0) {
            write_json_text(out, name);
        } else {
            JsonParts parts(out, '{', '}');
            parts.key(name);
            detail::write_api_fields<T>(out, payload, case_name(sum), max_bytes);
        }
    });
}

template <class T> void write_api(std::string& out, T const& value, std::size_t max_bytes)
{
    if constexpr (std::is_floating_point_v<T> || Among<T, Duration, Timestamp, JsonValue>) {
        write_api_scalar(out, value);
    } else if constexpr (Integer<T>) {
        if constexpr (sizeof(T) < 8 || (sizeof(T) == 8 && is_signed<T>)) {
            write_api_scalar(out, static_cast<std::int64_t>(value));
        } else {
            out += '"';
            write_number(out, value);
            out += '"';
        }
    } else if constexpr (ScalarInApi<T>) {
        detail::write_json(out, value);
    } else if constexpr (OptionShape<T>) {
        value.is_some() ? detail::write_api(out, *value, max_bytes) : void(out += "null");
    } else if constexpr (UniqueShape<T>) {
        detail::write_api(out, value.value(), max_bytes);
    } else if constexpr (BoxShape<T>) {
        detail::write_api(out, *value, max_bytes);
    } else if constexpr (ArrayInApi<T>) {
        JsonParts parts(out, '[', ']');
        for (auto const& element : value) {
            check_text_size(out, max_bytes);
            parts.next();
            detail::write_api(out, element, max_bytes);
        }
    } else if constexpr (MapShape<T>) {
        JsonParts parts(out, '{', '}');
        for (auto const& [key, element] : value) {
            check_text_size(out, max_bytes);
            parts.quoted_key(detail::api_key(key, max_bytes));
            detail::write_api(out, element, max_bytes);
        }
    } else if constexpr (TupleShape<T>) {
        JsonParts parts(out, '[', ']');
        std::apply(
            [&](auto const&... each) {
                ((parts.next(), detail::write_api(out, each, max_bytes)), ...);
            },
            value);
    } else if constexpr (Sum<T>) {
        detail::write_api_sum(out, value, max_bytes);
    } else {
        static_assert(Record<T>, "this type cannot be a part of an exposed case");
        detail::write_api_fields<T>(out, value, {}, max_bytes);
    }
}

template <class T> bool write_replacement(std::string& out, T const& value)
{
    std::size_t const start = out.size();
    detail::write_api(out, value);
    make_replacement(out, start);
    return true;
}

/// Writes the delta of an object, which is nothing unless a member has changed.
class MemberDeltas {
public:
    explicit MemberDeltas(std::string& out) : out_(out), start_(out.size()) {}

    /// Calls `write_delta`, which returns whether the member has changed.
    template <class Write> void add(std::string_view quoted_key, Write write_delta)
    {
        std::size_t const before = out_.size();
        out_ += before == start_ ? '{' : ',';
        out_ += quoted_key;
        out_ += ':';
        if (!write_delta()) {
            out_.resize(before);
        }
    }
    template <class Write> void add_named(std::string_view name, Write write_delta)
    {
        std::string quoted;
        write_json_text(quoted, name);
        add(quoted, write_delta);
    }
    /// Returns whether anything has changed.
    bool finish()
    {
        out_ += out_.size() == start_ ? "" : "}";
        return out_.size() != start_;
    }

private:
    std::string& out_;
    std::size_t const start_;
};

/// Calls `function(name, field of before, field of after)` for each field that differs.
template <class T, class Function>
void for_each_changed_field(T const& before, T const& after, Function function)
{
    for_each_field(before, [&]<class Field>(std::string_view name, Field const& field) {
        for_each_field(after, [&]<class Other>(std::string_view other_name, Other const& other) {
            if constexpr (std::is_same_v<Field, Other>) {
                if (name == other_name && !detail::identical(field, other)) {
                    function(name, field, other);
                }
            }
        });
    });
}

template <class Owner, class T>
bool write_fields_delta(std::string& out, T const& before, T const& after,
                        std::string_view case_name)
{
    FieldShape const shape = detail::shape_of_fields(after);
    if (shape.is_positional && shape.count > 1) {
        out += '[';
        detail::write_api_fields<Owner>(out, after, case_name, SIZE_MAX);
        out += ']';
        return true;
    }
    std::size_t const start = out.size();
    MemberDeltas members(out);
    detail::for_each_changed_field(
        before, after, [&](std::string_view name, auto const& old_field, auto const& new_field) {
            auto const write = [&] { return detail::write_api_delta(out, old_field, new_field); };
            shape.is_positional ? void(write())
                                : members.add_named(json_name<Owner>(case_name, name), write);
        });
    return shape.is_positional ? out.size() != start : members.finish();
}

template <class T> bool write_sum_delta(std::string& out, T const& before, T const& after)
{
    if (before.value.index() != after.value.index()) {
        return detail::write_replacement(out, after);
    }
    bool has_changed = false;
    visit_case(after, [&]<class Case>(Case const& payload) {
        auto const write = [&] {
            return detail::write_fields_delta<T>(out, janus::as<Case>(before), payload,
                                                 case_name(after));
        };
        if constexpr (TaggedInJson<T>) {
            has_changed = write();
        } else {
            MemberDeltas members(out);
            members.add_named(json_name<T>({}, case_name(after)), write);
            has_changed = members.finish();
        }
    });
    return has_changed;
}

// Most maps keep their order, so entries are looked up only after the first key that differs. They
// are then matched by their JSON, because a type may call two keys with different texts equal.
template <class T> bool write_map_delta(std::string& out, T const& before, T const& after)
{
    using Value = typename T::mapped_type;
    MemberDeltas members(out);
    auto const add = [&](auto const& key, Value const* former, Value const& value) {
        if (former == nullptr || !detail::identical(*former, value)) {
            members.add(detail::api_key(key), [&] {
                return former != nullptr ? detail::write_api_delta(out, *former, value)
                                         : detail::write_replacement(out, value);
            });
        }
    };
    auto old_entry = before.begin();
    auto new_entry = after.begin();
    for (; old_entry != before.end() && new_entry != after.end() &&
           detail::identical(std::get<0>(*old_entry), std::get<0>(*new_entry));
         ++old_entry, ++new_entry) {
        add(std::get<0>(*new_entry), &std::get<1>(*old_entry), std::get<1>(*new_entry));
    }
    std::unordered_map<std::string, Value const*> unmatched;
    for (auto entry = old_entry; entry != before.end(); ++entry) {
        unmatched.emplace(detail::api_key(std::get<0>(*entry)), &std::get<1>(*entry));
    }
    for (; new_entry != after.end(); ++new_entry) {
        auto const& [key, value] = *new_entry;
        auto const found = unmatched.extract(detail::api_key(key));
        add(key, found ? found.mapped() : nullptr, value);
    }
    for (; !unmatched.empty() && old_entry != before.end(); ++old_entry) {
        if (std::string const key = detail::api_key(std::get<0>(*old_entry));
            unmatched.erase(key)) {
            members.add(key, [&] { return out += "[]", true; });
        }
    }
    return members.finish();
}

// Finds the longest run of the old elements with which the new list begins. It tries only a few
// starts, so that a list of equal elements takes linear time.
template <class T> bool write_list_delta(std::string& out, T const& before, T const& after)
{
    constexpr int max_starts = 8;
    std::size_t dropped = 0;
    std::size_t kept = 0;
    std::size_t position = 0;
    int starts = 0;
    for (auto start = before.begin(); start != before.end() && starts < max_starts; ++start) {
        std::size_t length = 0;
        auto old_element = start;
        for (auto element = after.begin(); old_element != before.end() && element != after.end() &&
                                           detail::identical(*old_element, *element);
             ++old_element, ++element) {
            ++length;
        }
        if (length > kept) {
            dropped = position;
            kept = length;
        }
        starts = old_element == before.end() ? max_starts : starts + (length != 0 ? 1 : 0);
        ++position;
    }
    out += '[' + std::to_string(dropped) + ',' + std::to_string(kept) + ',';
    {
        JsonParts parts(out, '[', ']');
        position = 0;
        for (auto const& element : after) {
            if (position++ >= kept) {
                parts.next();
                detail::write_api(out, element);
            }
        }
    }
    out += ']';
    return true;
}

template <class T> bool write_api_delta(std::string& out, T const& before, T const& after)
{
    if constexpr (MapShape<T>) {
        return detail::write_map_delta(out, before, after);
    } else if (detail::identical(before, after)) {
        return false;
    } else if constexpr (std::is_same_v<T, String>) {
        return try_write_growth(out, before, after) || detail::write_replacement(out, after);
    } else if constexpr (ScalarInApi<T> || TupleShape<T>) {
        return detail::write_replacement(out, after);
    } else if constexpr (OptionShape<T> || BoxShape<T>) {
        return before && after ? detail::write_api_delta(out, *before, *after)
                               : detail::write_replacement(out, after);
    } else if constexpr (UniqueShape<T>) {
        return detail::write_api_delta(out, before.value(), after.value());
    } else if constexpr (ArrayInApi<T>) {
        return detail::write_list_delta(out, before, after);
    } else if constexpr (Sum<T>) {
        return detail::write_sum_delta(out, before, after);
    } else {
        return detail::write_fields_delta<T>(out, before, after, {});
    }
}

} // namespace detail

/// Returns the JSON that a client gets for a value, or null if JavaScript would round a number.
template <class T> Option<String> api_json(T const& value)
try {
    std::string out;
    detail::write_api(out, value);
    return String(out);
} catch (detail::UnsafeNumber const&) {
    return none;
}

/// Returns the delta that turns the JSON of `before` into that of `after`, which is `{}` if nothing
/// has changed. Returns null if JavaScript would round a number in the delta.
template <class T> Option<String> api_delta(T const& before, T const& after)
try {
    std::string out;
    return detail::write_api_delta(out, before, after) ? String(out) : String("{}");
} catch (detail::UnsafeNumber const&) {
    return none;
}

} // namespace janus
