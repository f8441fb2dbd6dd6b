#pragma once
// Derives layouts from the types that the message codec uses, stores them with values, and hashes
// them. Any thread may call these functions.

#include <cstdint>
#include <string>
#include <string_view>

#include <janus/detail/wire/wire_message.hpp>

#include "codec/layout.hpp"

namespace janus::detail {

/// Covers only the parts that the value has, because constructing others would run their defaults.
Layout layout_of_value(void const* value, WireType const& type);

/// Covers every part that a value could have. `show` passes a default value to the visitor's
/// `element`. Throws if the default value of a part panics.
Layout layout_of_type(void (*show)(PartVisitor& visitor));
Layout layout_of_type(WireMessage const& message);

/// Appends `layout_of_value` to `bytes`, which encode a message, a reply or an error that is
/// stored, so that a later version of the program does not read them as another type.
void append_value_layout(std::string& bytes, void const* value, WireType const& type);

/// Returns why `value`, which was decoded from `bytes`, is not what their writer meant, and must be
/// discarded. Returns an empty string if the types agree, or if the bytes have no layout.
std::string find_misread_part(std::string_view bytes, void const* value, WireType const& type);

/// A 64-bit FNV-1a hash.
class TypeHash {
public:
    void add(std::string_view text);
    void add(std::uint64_t number);
    std::uint64_t value() const { return value_; }

private:
    static constexpr std::uint64_t fnv_prime = 1099511628211u;
    std::uint64_t value_ = 14695981039346656037u; // the offset basis of FNV
};

/// Hashes the cases of a message type and the names and types of its fields, recursively. The hash
/// is the same on every machine.
std::uint64_t hash_of_fields(WireMessage const& type);

} // namespace janus::detail
