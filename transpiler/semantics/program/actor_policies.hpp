//! The policies for an actor's mailbox and for storing a grain's state.
#pragma once

#include <cstdint>
#include <optional>

namespace janus::semantics {

enum class MailboxPolicy : std::uint8_t { suspend, reject, drop_new, drop_oldest, unbounded };
struct MailboxOptions {
    std::optional<std::int64_t> capacity;
    std::optional<std::int64_t> bytes;
    std::optional<MailboxPolicy> policy;
};

enum class Persist : std::uint8_t { turn, interval, never };

/// Says when two activations of a grain may compute different values for its stored fields.
enum class StateVariation : std::uint8_t {
    none,
    upgraded, // only if an earlier version of the program has written the row
    initial,  // also if there is no row
};

} // namespace janus::semantics
