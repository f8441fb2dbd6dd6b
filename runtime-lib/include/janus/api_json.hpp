#pragma once
// The JSON in which `http_api` sends values and their changes; see docs/internals/api.md. Any
// thread may use these functions.

#include <span>
#include <string>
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
/// further element when `out` already exceeds `max_bytes`, or if a key of a map exceeds it.
template <class T>
void write_api(std::string& out, T const& value, std::size_t max_bytes = SIZE_MAX);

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
        // Quoting can double the size, and does so again for each key around this one.
        check_text_size(text, max_bytes);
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
        shape = {shape.count + 1, is_positional_field(name)};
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

/// Writes the delta of an object, which is nothing unless a member has changed.
class MemberDeltas {
public:
    explicit MemberDeltas(std::string& out) : out_(out), start_(out.size()), end_(out.size()) {}

    /// Makes the delta that has just been appended the delta of this member.
    JANUS_NEEDS_API void add(std::string_view quoted_key);
    JANUS_NEEDS_API void add_named(std::string_view name);
    /// Returns whether anything has changed.
    JANUS_NEEDS_API bool finish();

private:
    std::string& out_;
    std::size_t const start_;
    std::size_t end_; // of the members so far
};

/// Writes the delta of an array. Its methods go through the old elements from the front.
class ElementDeltas {
public:
    explicit ElementDeltas(std::string& out) : out_(out), start_(out.size()) {}

    JANUS_NEEDS_API void drop(std::size_t count);
    JANUS_NEEDS_API void keep(std::size_t count);
    /// Keeps one element. If it `has_changed`, its delta has just been appended.
    JANUS_NEEDS_API void update(bool has_changed);
    /// Inserts the value that has just been appended.
    JANUS_NEEDS_API void insert();
    /// Returns whether anything has changed.
    JANUS_NEEDS_API bool finish();

private:
    // One triple of the delta. It has either `kept` or `deltas`.
    struct Step {
        std::size_t dropped = 0;
        std::size_t kept = 0;
        std::string deltas = {};
        std::string items = {};
    };

    void end_step();
    void move_appended_text(std::string& list);

    std::string& out_;
    std::size_t const start_;
    std::string steps_;
    Step step_;
    bool has_changed_ = false;
};

/// Consecutive elements that two lists have in common, and where they begin in each list.
struct CommonRun {
    std::size_t before = 0;
    std::size_t after = 0;
    std::size_t length = 0;
};

/// Compares the hashes of the elements of two lists in linear time. The runs are in order in both
/// lists, but need not be the longest possible.
JANUS_NEEDS_API std::vector<CommonRun> find_common_runs(std::span<std::uint64_t const> before,
                                                        std::span<std::uint64_t const> after);

/// Writes deltas. Its methods append a delta and return true, or append nothing if both values have
/// the same JSON. A delta contains all the text that the new value has gained.
class DeltaWriter {
public:
    explicit DeltaWriter(std::string& out) : out_(out) {}

    template <class T> bool write(T const& before, T const& after)
    {
        if constexpr (std::is_same_v<T, JsonValue>) {
            return write_json_value(before, after);
        } else if constexpr (std::is_same_v<T, String>) {
            return before != after && (try_write_growth(out_, before, after) || replace(after));
        } else if constexpr (ScalarInApi<T>) {
            return !detail::identical(before, after) && replace(after);
        } else if constexpr (OptionShape<T> || BoxShape<T>) {
            return before && after ? &*before != &*after && write(*before, *after)
                                   : (before || after) && replace(after);
        } else if constexpr (UniqueShape<T>) {
            return write(before.value(), after.value());
        } else if constexpr (ArrayInApi<T>) {
            return !shares_elements(before, after) && write_list(before, after);
        } else if constexpr (MapShape<T>) {
            return !shares_elements(before, after) && write_map(before, after);
        } else if constexpr (TupleShape<T>) {
            return write_tuple(before, after, std::make_index_sequence<std::tuple_size_v<T>>());
        } else if constexpr (Sum<T>) {
            return write_sum(before, after);
        } else {
            return write_fields<T>(before, after, {});
        }
    }

    template <class T> bool replace(T const& value)
    {
        std::size_t const start = out_.size();
        detail::write_api(out_, value);
        make_replacement(out_, start);
        return true;
    }

private:
    // Comparing a list reads everything in it, and so does each list inside it that has changed.
    // Below this many changed lists, elements are matched by position, which keeps the time linear.
    static constexpr int max_compared_levels = 6;

    // A collection shares its elements with a copy until one of the two changes.
    template <class T> static bool shares_elements(T const& before, T const& after)
    {
        if constexpr (Collection<T>) {
            if (before.len() != after.len()) {
                return false;
            }
        }
        return before.begin() != before.end() && &*before.begin() == &*after.begin();
    }

    JANUS_NEEDS_API bool write_json_value(JsonValue const& before, JsonValue const& after);

    template <class T, std::size_t... at>
    bool write_tuple(T const& before, T const& after, std::index_sequence<at...>)
    {
        ElementDeltas elements(out_);
        (elements.update(write(std::get<at>(before), std::get<at>(after))), ...);
        return elements.finish();
    }

    // Calls `function(name, has_changed)` after it has appended the delta of each field.
    template <class T, class Function>
    void write_each_field(T const& before, T const& after, Function function)
    {
        for_each_field(before, [&]<class Field>(std::string_view name, Field const& field) {
            for_each_field(after, [&]<class Other>(std::string_view same, Other const& other) {
                if constexpr (std::is_same_v<Field, Other>) {
                    if (name == same) {
                        function(name, this->write(field, other));
                    }
                }
            });
        });
    }

    template <class Owner, class T>
    bool write_fields(T const& before, T const& after, std::string_view case_name)
    {
        FieldShape const shape = detail::shape_of_fields(after);
        if (!shape.is_positional) {
            MemberDeltas members(out_);
            write_each_field(before, after, [&](std::string_view name, bool has_changed) {
                if (has_changed) {
                    members.add_named(json_name<Owner>(case_name, name));
                }
            });
            return members.finish();
        }
        std::size_t const start = out_.size();
        ElementDeltas elements(out_);
        write_each_field(before, after, [&](std::string_view, bool has_changed) {
            if (shape.count > 1) { // A single field has no array around it.
                elements.update(has_changed);
            }
        });
        return shape.count > 1 ? elements.finish() : out_.size() != start;
    }

    template <class T> bool write_sum(T const& before, T const& after)
    {
        if (before.value.index() != after.value.index()) {
            return replace(after);
        }
        MemberDeltas members(out_);
        bool has_changed = false;
        visit_case(after, [&]<class Case>(Case const& payload) {
            has_changed = this->write_fields<T>(janus::as<Case>(before), payload, case_name(after));
        });
        if (has_changed && !TaggedInJson<T>) {
            members.add_named(json_name<T>({}, case_name(after)));
            members.finish();
        }
        return has_changed;
    }

    // Most maps keep their order, so entries are looked up only after the first key that differs.
    // They are then matched by their JSON, because a type may call keys with different texts equal.
    template <class T> bool write_map(T const& before, T const& after)
    {
        MemberDeltas members(out_);
        auto old_entry = before.begin();
        auto new_entry = after.begin();
        for (; old_entry != before.end() && new_entry != after.end() &&
               detail::identical(std::get<0>(*old_entry), std::get<0>(*new_entry));
             ++old_entry, ++new_entry) {
            if (write(std::get<1>(*old_entry), std::get<1>(*new_entry))) {
                members.add(detail::api_key(std::get<0>(*new_entry)));
            }
        }
        using Value = typename T::mapped_type;
        HashMap<String, void const*> unmatched; // Each pointer is to a `Value`.
        for (; old_entry != before.end(); ++old_entry) {
            unmatched.set(detail::api_key(std::get<0>(*old_entry)), &std::get<1>(*old_entry));
        }
        for (; new_entry != after.end(); ++new_entry) {
            String const key = detail::api_key(std::get<0>(*new_entry));
            Value const& value = std::get<1>(*new_entry);
            Option<void const*> const former = unmatched.remove(key);
            if (former ? write(*static_cast<Value const*>(*former), value) : replace(value)) {
                members.add(key.view());
            }
        }
        for (auto const& [key, removed] : unmatched) {
            out_ += "[]";
            members.add(key.view());
        }
        return members.finish();
    }

    // Most changes are at one place, so only what lies between the equal ends is searched.
    template <class T> bool write_list(T const& before, T const& after)
    {
        using Element = typename T::value_type;
        bool const may_compare = compared_levels_ < max_compared_levels;
        ElementDeltas elements(out_);
        auto old_element = before.begin();
        auto new_element = after.begin();
        std::size_t equal_head = 0;
        for (; may_compare && old_element != before.end() && new_element != after.end() &&
               detail::identical(*old_element, *new_element);
             ++old_element, ++new_element) {
            ++equal_head;
        }
        std::vector<Element const*> old_rest;
        std::vector<Element const*> new_rest;
        for (; old_element != before.end(); ++old_element) {
            old_rest.push_back(&*old_element);
        }
        for (; new_element != after.end(); ++new_element) {
            new_rest.push_back(&*new_element);
        }
        std::size_t equal_tail = 0;
        for (; may_compare && !old_rest.empty() && !new_rest.empty() &&
               detail::identical(*old_rest.back(), *new_rest.back());
             old_rest.pop_back(), new_rest.pop_back()) {
            ++equal_tail;
        }
        std::vector<CommonRun> runs;
        if (may_compare && old_rest.size() * new_rest.size() > 1) {
            runs = detail::find_common_runs(hashes_of(old_rest), hashes_of(new_rest));
        }
        ++compared_levels_;
        elements.keep(equal_head);
        write_around_runs(elements, old_rest, new_rest, std::move(runs));
        elements.keep(equal_tail);
        --compared_levels_;
        return elements.finish();
    }

    // Hashes the JSON, because that runs no code of the program and exists for every type.
    template <class Element>
    static std::vector<std::uint64_t> hashes_of(std::vector<Element const*> const& elements)
    {
        std::vector<std::uint64_t> hashes;
        std::string text;
        for (Element const* const element : elements) {
            text.clear();
            detail::write_api(text, *element);
            hashes.push_back(std::hash<std::string>{}(text));
        }
        return hashes;
    }

    // The runs only decide which elements are compared, so a collision of hashes does no harm.
    // Between two runs, elements are matched by position, and the rest is dropped or inserted.
    template <class Element>
    void write_around_runs(ElementDeltas& elements, std::vector<Element const*> const& before,
                           std::vector<Element const*> const& after, std::vector<CommonRun> runs)
    {
        runs.push_back({before.size(), after.size(), 0});
        std::size_t old_at = 0;
        std::size_t new_at = 0;
        auto const match = [&](std::size_t count) {
            for (; count > 0; --count) {
                elements.update(this->write(*before[old_at++], *after[new_at++]));
            }
        };
        for (CommonRun const& run : runs) {
            match(std::min(run.before - old_at, run.after - new_at));
            elements.drop(run.before - std::exchange(old_at, run.before));
            for (; new_at < run.after; ++new_at) {
                detail::write_api(out_, *after[new_at]);
                elements.insert();
            }
            match(run.length);
        }
    }

    std::string& out_;
    int compared_levels_ = 0; // the lists around the value that is being written
};

/// Appends a delta and returns true, or appends nothing if both values have the same JSON. A delta
/// above `max_bytes` is replaced by the new value, because many small changes can be longer.
template <class T>
bool write_api_delta(std::string& out, T const& before, T const& after,
                     std::size_t max_bytes = SIZE_MAX)
{
    std::size_t const start = out.size();
    DeltaWriter writer(out);
    bool const has_changed = writer.write(before, after);
    if (out.size() - start > max_bytes) {
        out.resize(start);
        writer.replace(after);
    }
    return has_changed;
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
/// has changed. Returns null if JavaScript would round a number in the delta, and may do so for
/// such a number in a list that has changed.
template <class T> Option<String> api_delta(T const& before, T const& after)
try {
    std::string out;
    return detail::write_api_delta(out, before, after) ? String(out) : String("{}");
} catch (detail::UnsafeNumber const&) {
    return none;
}

} // namespace janus
