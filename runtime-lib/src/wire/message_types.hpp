#pragma once
// The registry of the message types that this program can receive from other nodes, which are all
// that its modules declare. Types register before `main`, and any thread may look them up.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <janus/detail/wire/wire_message.hpp>

namespace janus::detail {

// Returns null if the program does not know this revision of the type.
WireMessage const* find_message_type(std::string_view name, std::uint32_t revision) noexcept;

// Returns a description of the type for the log.
std::string message_type_text(std::string_view name, std::uint32_t revision);

struct MessageTypeEntry {
    std::string_view name;
    std::uint32_t revision;
    std::uint64_t fields; // a hash of the names and types of all fields

    friend bool operator==(MessageTypeEntry const&, MessageTypeEntry const&) = default;
};

// Returns all types, sorted by name and revision. The first call builds the list and is slow.
std::vector<MessageTypeEntry> const& message_type_list();
// Returns a hash of `message_type_list()`, which is equal on all nodes that run the same program.
std::uint64_t message_type_digest();

} // namespace janus::detail
