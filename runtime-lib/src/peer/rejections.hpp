#pragma once
// Rejections: what other nodes and strangers have sent that this node would not take. Each is
// counted; the log says each thing once, so that nobody can fill it from outside. Any thread.

#include <array>
#include <cstdint>
#include <set>
#include <string>

#include <janus/seams.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

enum class Rejected : std::uint8_t {
    unauthenticated, // a connection of no member
    itself,          // a connection of this very node
    frame,           // bytes that are none, or lie about their length
    reply,           // to a call that is not open
    message_type,    // or revision, which this program does not know
    message,         // of a known type, but unreadable
    receiver         // it has ended, or never was
};

class Rejections {
public:
    explicit Rejections(Log& log) : log_(log) {}

    // `line` may hold foreign text.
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
