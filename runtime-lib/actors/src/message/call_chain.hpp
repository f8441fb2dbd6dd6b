#pragma once
// The call chain links a request to the requests whose handlers wait for it. A request to an actor
// that is waiting for that request's outcome could never complete, so it fails at once with a
// description of the cycle. Call these functions in the turn of the asking actor.

#include <cstdint>
#include <memory>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/string.hpp>

namespace janus::detail {

struct DropOwner {
    void operator()(ReplySlot* slot) const noexcept { drop_owner(*slot); }
};
/// Keeps a reply slot alive for an observer that neither replies nor waits.
using SharedRequest = std::unique_ptr<ReplySlot, DropOwner>;

inline SharedRequest share(ReplySlot& slot) noexcept
{
    slot.owners.fetch_add(1, std::memory_order_relaxed);
    return SharedRequest(&slot);
}

// Shares a request with a cell that runs because of it without handling it, such as a grain that it
// activates or a child that it starts. That cell's requests then belong to the call chain.
class RequestShare {
public:
    // The request may be null.
    explicit RequestShare(ReplySlot* request) noexcept
        : request_(request != nullptr ? share(*request) : nullptr)
    {}

    // Passes the share to the cell, which holds it until it takes its first message or ends.
    void give_to(Cell& cell) noexcept
    {
        cell.request = reinterpret_cast<std::uintptr_t>(request_.release());
    }

private:
    SharedRequest request_;
};

// Returns whether the request's caller still waits, and no reply is on its way on this node.
inline bool is_awaited(ReplySlot const& request) noexcept
{
    return request.state.load() == ReplySlot::open && !request.is_abandoned();
}
/// Returns whether the request has been answered. The result may be outdated if another task
/// replies.
inline bool has_reply(ReplySlot const& request) noexcept
{
    return request.state.load(std::memory_order_relaxed) != ReplySlot::open;
}
/// Returns the request that the cell works for, or null. A task works for that of its spawner.
inline ReplySlot* served_request(Cell const& cell) noexcept
{
    ReplySlot* request = request_slot(cell.request);
    while (request != nullptr && !request->operations->is_request) {
        request = request->parent;
    }
    return request;
}
// Returns whether `actor` is the caller that waits for the request's reply.
bool was_made_by(ReplySlot const& request, Address actor) noexcept;
// Returns whether the actor `to` waits, directly or indirectly, for the sender of this request.
bool closes_cycle(ReplySlot const& request, Address to) noexcept;
// Returns the durable message whose handler waits, directly or indirectly, for the request. The
// argument and the result may be null.
ReplySlot const* post_served_by(ReplySlot const* request) noexcept;
// Returns whether the message is an ask for which the handler of a durable message waits, and may
// therefore enter the full mailbox of a grain.
bool may_exceed_limit(Cell const& cell, Envelope const& envelope) noexcept;
// Describes the cycle that the request closes, as in `Bank <4> -> Account <5> -> Bank <4>`.
String cycle_text(ReplySlot const& request, Address to);
/// Logs if a grain's request has timed out because its receiver waits for that grain in another
/// call chain. Call it when the request is abandoned, on any thread.
void report_crossing_asks(ReplySlot const& request);

// Returns whether the actor may handle this message while another one waits (`@reentrant`).
bool is_reentrant(Cell const& cell, Envelope& envelope) noexcept;
// Makes the actor handle the message in the middle of its current one. Any thread may call it.
void post_interleaved(Address to, Envelope* envelope) noexcept;

} // namespace janus::detail
