#pragma once
// JsonPlace is a JSON value that is being decoded, and reports where in its document an error is.
// The functions that decode it reach the parts of a value through its WireType.

#include <span>

#include <janus/json_decode.hpp>

namespace janus::detail {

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

/// A JSON value with its path from the root, for error messages. The methods throw DecodeError.
struct JsonPlace {
    JsonValue value;
    JsonPlace const* parent = nullptr;
    std::string_view key = {};
    std::int64_t index = -1; // -1 if the value is reached by `key`
    bool is_secret = false;  // errors must not show this value or any part of it
    ApiRules* api = parent != nullptr ? parent->api : nullptr; // null except for `http_api`
    Option<std::string_view> tag = none; // the member of this object that has named its case

    /// Parses a document. A syntax error names its line and column.
    static JsonPlace root(String const& text);
    /// Returns the place of an element of this array. The element must exist.
    JsonPlace at(std::int64_t position) const { return {*value.at(position), this, {}, position}; }
    /// Fails with `problem` and the path of this value.
    [[noreturn]] void fail(String problem) const;
    /// Fails because this value is not what `expected` describes, such as "a string".
    [[noreturn]] void fail_expecting(std::string_view expected) const;
    /// Returns the content of `found`, or calls `fail_expecting`.
    template <class T> T expect(Option<T> found, std::string_view expected) const
    {
        if (found.is_none()) {
            fail_expecting(expected);
        }
        return *std::move(found);
    }
    /// Returns the length of an array. Unless `exactly` is negative, any other length is an error.
    std::int64_t length(std::int64_t exactly = -1) const;
    /// Reads an integer of at most 64 bits.
    i128 integer(std::size_t bytes, bool is_signed) const;
    /// Reads the bits of a 128-bit integer from a number or from a string of digits.
    u128 wide_integer(bool is_signed) const;
    /// These read what `write_json_duration`, `write_json_timestamp` and `write_json_float` write.
    Duration duration() const;
    Timestamp timestamp() const;
    double number() const;
    /// Reads a number and rounds it. One that would become infinite is an error.
    float single_precision() const;
    /// Fails because this value is none of the cases with these names.
    [[noreturn]] void fail_expecting_case(std::span<std::string_view const> names) const;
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
};

/// Decodes `from` into a value of this type. Throws DecodeError, and what `from.api` throws.
void read_json_into(void* into, WireType const& type, JsonPlace const& from);
/// Handles a missing field that has no default. An option becomes null, and other types fail.
void read_missing_json_field(void* into, WireType const& type, JsonPlace const& place);
/// Returns whether a field of a struct, or of a case of a sum, may be missing.
bool has_json_default(WireType const& owner, std::size_t case_index, std::string_view field);
/// Returns the JSON value from which the key of a map was written.
JsonValue read_json_key(String const& key, WireType const& type, JsonPlace const& map);
/// Returns whether every value of the type is written as a string, like `is_json_text`.
bool is_written_as_text(WireType const& type);
/// Panics with P004. Only hand-written C++ gets here, because janusc refuses such types (S2030).
[[noreturn]] void panic_no_json_form();

} // namespace janus::detail
