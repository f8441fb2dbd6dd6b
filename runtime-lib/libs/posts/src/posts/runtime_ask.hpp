#pragma once
// RuntimeAsk is a request that the runtime makes on behalf of a grain, while the grain continues to
// handle messages. Like any effect of the grain, the request leaves after the next commit. The
// owner keeps the time, and destroys the request to give it up. Only the grain's turns may use it.

#include <utility>

#include <janus/actor_ref.hpp>

#include "delivery/grain_ids.hpp"
#include "posts/post_timing.hpp"

namespace janus::detail {

template <class T> class RuntimeAsk {
public:
    /// `request` must have a field `reply` of the type `Reply<T>`. The reply notifies `listener`,
    /// or else wakes the grain's cell.
    template <class Request>
    RuntimeAsk(GrainContext const& grain, GrainId const& receiver, Request request,
               Duration timeout, ReplyListener* listener = nullptr)
        : slot_(*open_slot<T>(grain.cell(), timeout))
    {
        // The owners are this object, the `Reply` and the envelope.
        begin_sending(slot_, 3);
        slot_.is_asked = true;
        slot_.listener = listener;
        request.reply = Reply<T>::adopt(&slot_);
        Envelope* const envelope = make_envelope<Request>(std::move(request));
        envelope->slot = reinterpret_cast<std::uintptr_t>(&slot_);
        // Unlike `post_request`, this lets a grain ask itself, which is safe since it does not
        // wait.
        post(find_by_id(grain.host(), receiver), envelope);
    }
    RuntimeAsk(RuntimeAsk const&) = delete;
    RuntimeAsk& operator=(RuntimeAsk const&) = delete;
    ~RuntimeAsk()
    {
        if (!slot_.has_reply()) {
            abandon(slot_);
        }
        drop_owner(slot_);
    }

    bool has_reply() const { return slot_.has_reply(); }
    /// Returns the reply, or `Timeout` if there is none yet.
    Result<T> result() const
    {
        return slot_.has_reply() ? *slot_.result : Result<T>(AskError{AskError::Timeout{}});
    }

private:
    ReplySlotOf<T>& slot_;
};

} // namespace janus::detail
