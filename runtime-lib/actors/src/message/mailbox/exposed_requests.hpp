#pragma once
// The calls and polls that `http.api` makes for its callers wait in a grain's mailbox before anyone
// has authorised them. They therefore count against a limit for each caller, and not against the
// limits of the mailbox, so that they neither keep out nor evict another party's message. Any
// thread may use this file.

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

/// The runtime has it in a slot, which is empty unless the program exposes a grain. A grain is
/// identified by its generation.
class ExposedRequests {
public:
    virtual bool includes(Envelope const& message) const noexcept = 0;
    /// Counts an exposed request until its envelope is destroyed. Returns false instead if its
    /// caller has reached the limit.
    virtual bool try_count(Address grain, Envelope& request) = 0;
    virtual Level level_in(std::uint32_t generation) noexcept = 0;
    /// Returns how many of the waiting requests would come after this ask if the callers took
    /// turns. An ask of the program counts as the only request of its caller.
    virtual std::uint32_t count_beyond_share(std::uint32_t generation, Envelope& ask) noexcept = 0;

protected:
    ~ExposedRequests() = default;
};

/// Returns null unless the cell belongs to a grain of a program that exposes grains.
ExposedRequests* exposed_requests_of(Cell const& cell) noexcept;
bool is_exposed_request(Cell const& receiver, Envelope const& message) noexcept;

/// Returns the level to which the mailbox's limits apply, given the level of its inbox. Check
/// afterwards that the inbox has not changed.
Level limited_level(Cell const& cell, Level inbox) noexcept;

/// Fails the message with `MailboxFull` and returns true, if it is an exposed request whose caller
/// has reached the limit.
bool try_refuse_exposed_request(Address to, Envelope* message) noexcept;

} // namespace janus::detail
