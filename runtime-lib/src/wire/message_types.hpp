#pragma once
// The messages that this program can get from other nodes: all that its modules declare. Any thread
// may ask; types are added before `main`.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <janus/detail/wire/wire_message.hpp>

namespace janus::detail {

// Null if the program does not know the type, or only other revisions of it.
WireMessage const* find_message_type(std::string_view name, std::uint32_t revision) noexcept;

// For the log.
std::string message_type_text(std::string_view name, std::uint32_t revision);

struct MessageTypeEntry {
    std::string_view name;
    std::uint32_t revision;
    std::uint64_t fields; // a hash of the names and types of all fields

    friend bool operator==(MessageTypeEntry const&, MessageTypeEntry const&) = default;
};

// By name and revision. Made at the first call, which takes a while.
std::vector<MessageTypeEntry> const& message_type_list();
// Of that list: the same on all nodes that run the same program.
std::uint64_t message_type_digest();

} // namespace janus::detail
