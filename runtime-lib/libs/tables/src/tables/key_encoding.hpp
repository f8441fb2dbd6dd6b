#pragma once
// The stored form of a table's key, whose bytes sort as the values do. A key is a sequence of
// parts, and a tuple only joins the parts of its members. The first byte of a part says what it is,
// so tools can read a key without its type. Stores depend on this form, so it must never change.
// Any thread may use these functions.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include <janus/detail/wire/wire_type.hpp>

namespace janus::detail {

/// An integer, a `bool`, a character, a `Duration` in nanoseconds or a `Timestamp` in microseconds.
struct KeyInteger {
    u128 magnitude = 0;
    bool is_negative = false;
};
/// One part of a key. The string stands for a `String` or for `Bytes`.
using KeyPart = std::variant<KeyInteger, double, std::string>;

/// These append one part to a key. Zero has no sign, and NaN is the largest float.
void append_key_part(std::string& key, KeyInteger number);
void append_key_part(std::string& key, double number);
void append_key_part(std::string& key, std::string_view text);

/// Removes the first part from `key`. Returns nothing if `key` is empty or malformed.
std::optional<KeyPart> take_key_part(std::string_view& key);

/// Returns the size that counts towards the limit of a key, which is that of its strings and
/// significant bytes, and one byte for each part after the first.
std::size_t size_of_key(std::string_view key);

} // namespace janus::detail
