#pragma once
// Rejections counts the input from other nodes and unauthenticated peers that this node has
// refused. Each distinct line is logged only once, so that an attacker cannot flood the log. It is
// thread-safe.

#include <array>
#include <cstdint>
#include <set>
#include <string>

#include <janus/seams.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

enum class Rejected : std::uint8_t {
    unauthenticated, // a connection that does not come from a member
    itself,          // a connection from this node itself
    client,          // a client that has broken the rules
    frame,           // a damaged frame or an invalid length
    reply,           // a reply to a call that is not pending
    message_type,    // an unknown message type or revision
    message,         // a message of a known type that cannot be decoded
    receiver         // a receiver that has ended or never existed
};

class Rejections {
public:
    explicit Rejections(Log& log) : log_(log) {}

    // Counts a rejection and logs `line`, which may contain untrusted text.
    void add(Rejected what, std::string line);
    std::uint64_t count(Rejected what);

private:
    struct Kind {
        std::uint64_t count = 0;
        std::set<std::string> logged;
    };

    Log& log_;
    Lock lock_;
    std::array<Kind, static_cast<std::size_t>(Rejected::receiver) + 1> kinds_;
};

} // namespace janus::detail
