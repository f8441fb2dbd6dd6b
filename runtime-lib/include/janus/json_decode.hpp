#pragma once
// Decodes JSON into typed values.

#include <algorithm>
#include <limits>
#include <span>
#include <vector>

#include <janus/json.hpp>
#include <janus/values/decode_error.hpp>
#include <janus/values/footprint.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

namespace detail {

/// Is thrown for a value that exceeds a limit of `http_api` on its size.
struct ValueTooLarge {};

/// The additional rules for one part of a request to `http_api`; see docs/internals/api.md.
class ApiRules {
public:
    /// These return whether the value could be sent back to a client.
    virtual bool can_write(std::int64_t value) const = 0;
    virtual bool can_write(Duration value) const = 0;
    virtual bool can_write(Timestamp value) const = 0;
    virtual bool can_write(JsonValue const& value) const = 0;
    /// Counts memory that the decoded value uses. Throws ValueTooLarge.
    virtual void charge(std::size_t bytes) = 0;
    /// Applies the limits of the request's text to a key that is a JSON text of its own, and is
    /// inside `outer_levels` arrays and objects. Throws if the key exceeds one.
    virtual void check_key_text(std::string_view text, int outer_levels) const = 0;

protected:
    ~ApiRules() = default;
};

// A JSON value with its path from the root, for error messages. The methods throw DecodeError.
struct JsonPlace {
    JsonValue value;
    JsonPlace const* parent = nullptr;
    std::string_view key = {};
    std::int64_t index = -1; // -1 if the value is reached by `key`
    bool is_secret = false;  // errors must not show this value or any part of it
    ApiRules* api = parent != nullptr ? parent->api : nullptr; // null except for `http_api`
    Option<std::string_view> tag = none; // the member of this object that has named its case

    static JsonPlace root(String const& text);
    JsonPlace at(std::int64_t position) const { return {*value.at(position), this, {}, position}; }
    [[noreturn]] void fail(String problem) const;
    [[noreturn]] void is_not(std::string_view expected) const;
    template <class T> T expect(Option<T> found, std::string_view expected) const
    {
        if (found.is_none()) {
            is_not(expected);
        }
        return *std::move(found);
    }
    // Returns the length of an array. Unless `exactly` is negative, any other length is an error.
    std::int64_t length(std::int64_t exactly = -1) const;
    /// Reads an integer of at most 64 bits.
    i128 integer(std::size_t bytes, bool is_signed) const;
    /// Reads the bits of a 128-bit integer from a number or from a string of digits.
    u128 wide_integer(bool is_signed) const;
    Duration duration() const;
    Timestamp timestamp() const;
    double number() const;
    /// Reads a number and rounds it. One that would become infinite is an error.
    float single_precision() const;
    /// Returns the position in `names` of `name`, which is this string or a part of it.
    std::size_t named_case(std::span<std::string_view const> names, std::string_view name) const;
    /// Returns the position in `names` of the case that is written as "Name" or as {"Name": …}.
    std::size_t wrapped_case(std::span<std::string_view const> names) const;
    /// Parses a key of this object as JSON. A key that is not valid JSON stands for itself.
    JsonValue parse_key(String const& text) const;
    /// Fails if a client has sent a member other than `known` and the tag, or no object.
    void refuse_unknown_members(std::span<std::string_view const> known) const;
    /// Returns `read`, unless it has come from a client and could not be sent back.
    template <class T> T writable(T read) const
    {
        if (api != nullptr && !api->can_write(read)) {
            fail("has more digits than a number of JavaScript can hold");
        }
        return read;
    }
    /// Counts the memory of a value that has just been constructed with its defaults.
    template <class T> void charge_for(T const& made) const
    {
        if (api != nullptr) {
            api->charge(sizeof(T) + janus::footprint(made));
        }
    }
    /// Refuses a key from a client that its collection cannot find, such as a NaN in a hash table.
    /// All such keys have one hash, and they would have one name in JSON.
    template <class T, class K> void check_key(T const& collection, K const& added) const
    {
        if (api != nullptr && !collection.contains(added)) {
            fail("cannot be a key, because it is not equal to itself");
        }
    }
};

template <class T> void read_json_into(T& into, JsonPlace const& from);

template <class T> T read_json_as(JsonPlace const& from)
{
    T made{};
    from.charge_for(made);
    read_json_into(made, from);
    return made;
}

/// Handles a missing field that has no default. An option becomes null, and other types fail.
template <class T> void read_missing_json_field(T& into, JsonPlace const& place)
{
    if constexpr (OptionShape<T>) {
        into = none;
    } else if constexpr (BoxShape<T>) {
        into = T::of_default();
        read_missing_json_field(*into, place);
    } else {
        place.fail("is missing");
    }
}

// `Owner` is a struct, or a sum type whose case is named `prefix`.
template <class Owner>
bool has_default([[maybe_unused]] std::string_view prefix, [[maybe_unused]] std::string_view field)
{
    if constexpr (requires { type_info<Owner>::defaults; }) {
        std::size_t const start = prefix.empty() ? 0 : prefix.size() + 1;
        return std::ranges::any_of(type_info<Owner>::defaults, [&](std::string_view name) {
            return name.size() == start + field.size() && name.ends_with(field) &&
                   name.starts_with(prefix) && (start == 0 || name[start - 1] == '.');
        });
    }
    return false;
}

inline bool is_positional_field(std::string_view name)
{
    return name[0] >= '0' && name[0] <= '9';
}

/// Applies the rules of `http_api` to the object for a record. This comes before its fields are
/// read, so that a misspelt member is reported instead of the one that is missing.
template <class Owner, class T>
void check_api_members(T const& record, JsonPlace const& from, std::string_view prefix)
{
    std::vector<std::string_view> names;
    bool is_object = true;
    for_each_field(record, [&](std::string_view name, auto const&) {
        is_object = !is_positional_field(name);
        names.push_back(json_name<Owner>(prefix, name));
    });
    // A field takes time even if it is small and has been left out.
    constexpr std::size_t bytes_per_field = 32;
    from.api->charge(names.size() * bytes_per_field);
    // A case that is written as its name has no content.
    if (is_object && !from.value.is_null()) {
        from.refuse_unknown_members(names);
    }
}

template <class Owner, class T>
void read_json_fields(T& record, JsonPlace const& from, std::string_view prefix)
{
    if (from.api != nullptr) {
        detail::check_api_members<Owner>(record, from, prefix);
    }
    std::int64_t count = 0, position = 0;
    for_each_field(record, [&](std::string_view, auto const&) { ++count; });
    for_each_field(record, [&](std::string_view name, auto& field, bool is_secret = false) {
        std::string_view const key = json_name<Owner>(prefix, name);
        if (is_positional_field(name)) {
            JsonPlace place = count == 1 ? from : (from.length(count), from.at(position++));
            place.is_secret = place.is_secret || is_secret;
            read_json_into(field, place);
        } else if (Option<JsonValue> const found = from.value.get(key)) {
            read_json_into(field, {*found, &from, key, -1, is_secret});
        } else if (from.value.kind() != "object") {
            from.is_not("an object");
        } else if (!has_default<Owner>(prefix, name)) {
            read_missing_json_field(field, {{}, &from, key});
        }
    });
}

/// Returns the names in JSON of the cases of an enum or a sum type, in their order.
template <class T> std::span<std::string_view const> json_case_names()
{
    static auto const names = [] {
        std::array<std::string_view, std::size(type_info<T>::cases)> made;
        for (std::size_t i = 0; auto const& known : type_info<T>::cases) {
            if constexpr (std::is_enum_v<T>) {
                made[i++] = json_name<T>({}, known.name);
            } else {
                made[i++] = json_name<T>({}, known);
            }
        }
        return made;
    }();
    return names;
}

/// Reads the case at `position`, whose fields are in `from`.
template <class T, std::size_t index = 0>
void read_json_case(T& sum, std::size_t position, JsonPlace const& from)
{
    using Cases = CasesOf<decltype(T::value)>;
    if constexpr (index < Cases::count) {
        if (position != index) {
            return read_json_case<T, index + 1>(sum, position, from);
        }
        typename Cases::template At<index> payload{};
        from.charge_for(payload);
        read_json_fields<T>(payload, from, type_info<T>::cases[index]);
        sum = T{std::move(payload)};
    }
}

/// Returns the case that is called `name` in JSON.
template <class T> T read_json_enum_case(String const& name, JsonPlace const& from)
{
    return type_info<T>::cases[from.named_case(detail::json_case_names<T>(), name.view())].value;
}

template <class T> void read_json_enum(T& into, JsonPlace const& from)
{
    String const text = from.value.as_string().unwrap_or("");
    if constexpr (Flags<T>) {
        into = T{};
        for (String const& name : text == "none" ? List<String>() : text.split(" | ")) {
            into = flags_or(into, read_json_enum_case<T>(name, from));
        }
    } else {
        into = read_json_enum_case<T>(text, from);
    }
}

template <class T> void read_json_tagged(T& into, JsonPlace const& from)
{
    if (from.value.kind() != "object") {
        from.is_not("an object");
    }
    Option<JsonValue> const found = from.value.get(type_info<T>::json_tag);
    JsonPlace const tag{found.unwrap_or(JsonValue()), &from, type_info<T>::json_tag};
    if (found.is_none()) {
        tag.fail("is missing");
    }
    JsonPlace object = from;
    object.tag = type_info<T>::json_tag;
    if constexpr (std::is_enum_v<T>) {
        read_json_enum(into, tag);
        object.refuse_unknown_members({});
    } else {
        String const name = tag.value.as_string().unwrap_or("");
        read_json_case(into, tag.named_case(detail::json_case_names<T>(), name.view()), object);
    }
}

template <class K> inline constexpr bool is_json_integer = Integer<K>;
template <class K, class Tag>
inline constexpr bool is_json_integer<Unique<K, Tag>> = is_json_integer<K>;

/// Returns the JSON value that `write_json_map` made the key from.
template <class K> JsonValue read_json_key(String const& key, JsonPlace const& map)
{
    bool const is_text = is_json_text<K> || (Sum<K> && !key.starts_with("{")) ||
                         (Integer<K> && sizeof(K) > 8) ||
                         (is_json_integer<K> && map.api != nullptr);
    return is_text ? to_json(key) : map.parse_key(key);
}

template <template <class, class> class Map, class K, class V>
void read_json_entries(Map<K, V>& into, JsonPlace const& from)
{
    into.clear();
    for (auto const& [key, value] : from.expect(from.value.as_object(), "an object")) {
        JsonPlace const place{read_json_key<K>(key, from), &from, key};
        K const known = read_json_as<K>(place);
        into.set(known, read_json_as<V>({value, &from, key}));
        place.check_key(into, known);
    }
}

template <template <class> class Holder, class E>
void read_json_content(Holder<E>& into, JsonPlace const& from)
{
    using T = Holder<E>;
    if constexpr (OptionShape<T> || BoxShape<T>) {
        // `null` belongs to the inner of two options. The outer one is for a missing member.
        bool const is_none = OptionShape<T> && !OptionShape<E> && from.value.is_null();
        into = is_none ? T() : T(read_json_as<E>(from));
    } else {
        into.clear();
        for (std::int64_t count = from.length(), i = 0; i < count; ++i) {
            JsonPlace const place = from.at(i);
            if constexpr (SetShape<T>) {
                E const element = read_json_as<E>(place);
                into.insert(element);
                place.check_key(into, element);
            } else {
                add_element(into, read_json_as<E>(place));
            }
        }
    }
}

template <class T> void read_json_into([[maybe_unused]] T& into, JsonPlace const& from)
{
    if constexpr (std::is_same_v<T, JsonValue>) {
        into = from.writable(from.value);
    } else if constexpr (std::is_same_v<T, bool>) {
        into = from.expect(from.value.as_bool(), "true or false");
    } else if constexpr (std::is_same_v<T, String>) {
        into = from.expect(from.value.as_string(), "a string");
    } else if constexpr (std::is_same_v<T, char32_t>) {
        List<char32_t> const letters = read_json_as<String>(from).chars();
        into = from.expect(letters.len() == 1 ? letters.get(0) : none, "one character");
    } else if constexpr (std::is_same_v<T, float>) {
        into = from.single_precision();
    } else if constexpr (std::is_floating_point_v<T>) {
        into = static_cast<T>(from.number());
    } else if constexpr (std::is_same_v<T, i128> || std::is_same_v<T, u128>) {
        into = static_cast<T>(from.wide_integer(is_signed<T>));
    } else if constexpr (Number<T>) {
        into = static_cast<T>(from.integer(sizeof(T), static_cast<T>(-1) < T{1}));
    } else if constexpr (std::is_same_v<T, Duration>) {
        into = from.writable(from.duration());
    } else if constexpr (std::is_same_v<T, Bytes>) {
        auto const bytes = base64_decode(from.expect(from.value.as_string(), "a string"));
        into = from.expect(bytes.is_ok() ? some(*bytes) : none, "a string in base64");
    } else if constexpr (std::is_same_v<T, Unit>) {
        into = from.expect(from.value.is_null() ? some(Unit{}) : none, "null");
    } else if constexpr (std::is_same_v<T, Timestamp>) {
        into = from.writable(from.timestamp());
    } else if constexpr (OptionShape<T> || BoxShape<T> || ListLike<T> || SetShape<T>) {
        read_json_content(into, from);
    } else if constexpr (UniqueShape<T>) {
        into = T(read_json_as<std::remove_cvref_t<decltype(into.value())>>(from));
    } else if constexpr (MapShape<T>) {
        read_json_entries(into, from);
    } else if constexpr (ArrayShape<T>) {
        from.length(std::ssize(into));
        for (std::int64_t i = 0; auto& element : into) {
            read_json_into(element, from.at(i++));
        }
    } else if constexpr (TupleShape<T>) {
        from.length(std::tuple_size_v<T>);
        std::apply([&, i = 0](auto&... each) mutable { (read_json_into(each, from.at(i++)), ...); },
                   into);
    } else if constexpr (TaggedInJson<T>) {
        detail::read_json_tagged(into, from);
    } else if constexpr (std::is_enum_v<T>) {
        read_json_enum(into, from);
    } else if constexpr (Sum<T> && HasTypeInfo<T>) {
        std::size_t const position = from.wrapped_case(detail::json_case_names<T>());
        std::string_view const name = detail::json_case_names<T>()[position];
        read_json_case(into, position, {from.value.get(name).unwrap_or(JsonValue()), &from, name});
        if constexpr (std::is_same_v<T, AskError>) {
            into.set_maybe_executed(); // JSON does not carry that field.
        }
    } else {
        // janusc refuses the other types (S2030).
        static_assert(HasTypeInfo<T>, "this type cannot be read from JSON");
        if (from.value.kind() != "object") {
            from.is_not("an object");
        }
        read_json_fields<T>(into, from, {});
    }
}

} // namespace detail

/// Decodes the JSON that `json_stringify` writes for a `T`. A field may be missing if it is an
/// option or has a default, and unknown keys are ignored. The error names the path or the line of
/// the first problem. Any thread may call it.
template <class T> Result<T, DecodeError> json_decode(String const& text)
try {
    return detail::read_json_as<T>(detail::JsonPlace::root(text));
} catch (DecodeError const& error) {
    return error;
}

} // namespace janus
