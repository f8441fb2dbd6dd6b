#include "peer/incoming_calls.hpp"

#include <algorithm>
#include <utility>

#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// Only a request carries its deadline. A `Reply` that is merely part of a message has none here.
Duration deadline_of_call(ReplySlot const& slot)
{
    constexpr Duration no_deadline = nanoseconds(INT64_MAX);
    bool const has_deadline = slot.deadline != 0 && slot.deadline < no_deadline.millis();
    return has_deadline ? milliseconds(slot.deadline) : no_deadline;
}

} // namespace

void IncomingCalls::open(std::uint64_t number, ReplySlot& slot)
{
    calls_.emplace(number, Call{share(slot)});
    pending_replies_.fetch_add(1);
}

SharedRequest IncomingCalls::find(std::uint64_t number) const
{
    auto const call = calls_.find(number);
    return call != calls_.end() ? share(*call->second.slot) : SharedRequest();
}

void IncomingCalls::cancel(std::uint64_t number)
{
    if (auto const call = calls_.find(number); call != calls_.end()) {
        stop_counting(call->second);
        abandon(*call->second.slot);
    }
}

void IncomingCalls::close(std::uint64_t number)
{
    auto const call = calls_.extract(number);
    if (!call.empty() && call.mapped().is_counted) {
        ++newer_.count;
        newer_.latest_deadline =
            std::max(newer_.latest_deadline, deadline_of_call(*call.mapped().slot));
    }
}

void IncomingCalls::expire(Duration now)
{
    for (auto& [number, call] : calls_) {
        if (call.is_counted && deadline_of_call(*call.slot) < now) {
            stop_counting(call);
            abandon(*call.slot);
        }
    }
    for (Batch* const batch : {&older_, &newer_}) {
        if (batch->latest_deadline < now) {
            release(*batch);
        }
    }
}

void IncomingCalls::clear()
{
    for (auto& [number, call] : std::exchange(calls_, {})) {
        stop_counting(call);
        abandon(*call.slot);
    }
    release(older_);
    release(newer_);
}

void IncomingCalls::stop_counting(Call& call)
{
    if (std::exchange(call.is_counted, false)) {
        pending_replies_.fetch_sub(1);
    }
}

void IncomingCalls::release(Batch& batch)
{
    std::size_t const count = std::exchange(batch, {}).count;
    std::size_t const before = pending_replies_.fetch_sub(count);
    JANUS_ASSERT(before >= count);
}

} // namespace janus::detail
