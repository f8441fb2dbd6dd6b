#pragma once
// CallChain: who asks whom. A request that would come back to an actor that waits for its outcome
// could never be answered; it is refused at once, and says how it came about. Only in the turn of
// the actor that asks.

#include <cstdint>
#include <utility>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/string.hpp>

namespace janus::detail {

// A share of a request, for a cell that does not handle it but runs because of it: a grain that it
// wakes up, a child that it starts. What that cell asks belongs to the chain.
class RequestShare {
public:
    // Null is allowed.
    explicit RequestShare(ReplySlot* request) noexcept : request_(request)
    {
        if (request_ != nullptr) {
            request_->owners.fetch_add(1, std::memory_order_relaxed);
        }
    }
    RequestShare(RequestShare const&) = delete;
    RequestShare& operator=(RequestShare const&) = delete;
    ~RequestShare()
    {
        if (request_ != nullptr) {
            drop_owner(*request_);
        }
    }

    // Until it takes its first message, or ends, the cell holds the share.
    void give_to(Cell& cell) noexcept
    {
        cell.request = reinterpret_cast<std::uintptr_t>(std::exchange(request_, nullptr));
    }

private:
    ReplySlot* request_;
};

// Whether the actor at `to` waits, through others, for what the asker of this request does.
bool closes_cycle(ReplySlot const& request, Address to) noexcept;
// `Bank <4> -> Account <5> -> Bank <4>`, for a request that does.
String cycle_text(ReplySlot const& request, Address to);

// The actor may handle this message while another one waits for its outcome (`@reentrant`).
bool is_reentrant(Cell const& cell, Envelope& envelope) noexcept;
// Any thread. The actor handles it in the middle of another one.
void post_interleaved(Address to, Envelope* envelope) noexcept;

} // namespace janus::detail
