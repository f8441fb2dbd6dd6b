#pragma once
// Hashes the wire layout of a message type: its cases and the names and types of its fields,
// recursively. The hash is the same on every machine. It may be computed on any thread.

#include <cstdint>
#include <string_view>

namespace janus {
class WireMessage;
}

namespace janus::detail {

// A 64-bit FNV-1a hash.
class TypeHash {
public:
    void add(std::string_view text);
    void add(std::uint64_t number);
    std::uint64_t value() const { return value_; }

private:
    std::uint64_t value_ = 14695981039346656037u;
};

std::uint64_t hash_of_fields(WireMessage const& type);

} // namespace janus::detail
