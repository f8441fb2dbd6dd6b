#include "api/part/waiting_requests.hpp"

#include <algorithm>

#include "activation/grain_host.hpp"
#include "api/part/requests.hpp"
#include "message/mailbox/inbox_level.hpp"

namespace janus::detail {

namespace {

template <class Request> Request* payload_if(Envelope& message)
{
    return message.operations == &payload_operations<Request>
               ? static_cast<Request*>(message.payload())
               : nullptr;
}

// A poll that several viewers share belongs to none of them, because one viewer who has reached the
// limit could otherwise hold up the others. Each feed has only one poll in flight.
std::optional<String> caller_of_request(Envelope& request)
{
    if (ApiCall const* const call = payload_if<ApiCall>(request)) {
        return call->caller.id;
    }
    List<Caller> const& callers = payload_if<ApiPoll>(request)->callers;
    return callers.len() == 1 ? std::optional(callers[0].id) : std::nullopt;
}

// All callers together get about the default limits of a mailbox, in equal shares.
MailboxLimits share_of_callers(std::size_t callers)
{
    MailboxOptions share;
    share.capacity = static_cast<std::uint32_t>(share.capacity / callers);
    share.bytes /= callers;
    return MailboxLimits(share);
}

} // namespace

bool WaitingRequests::includes(Envelope const& message) const noexcept
{
    return message.operations == &payload_operations<ApiCall> ||
           message.operations == &payload_operations<ApiPoll>;
}

// No limit refuses the only request of a caller.
bool WaitingRequests::try_count(Address grain, Envelope& request)
{
    MailboxLimits const& limits = host_of(*grain.cell->runtime).type_of(grain).kind->limits;
    CallerId caller = caller_of_request(request);
    Level const level = level_of(request);
    {
        Shard& shard = shard_of(grain.generation);
        LockGuard const guard(shard.lock);
        GrainLevels& levels = shard.grains[grain.generation];
        Level& own = levels.by_caller[caller];
        if (caller && (limits.are_exceeded_by(own + level) ||
                       share_of_callers(levels.by_caller.size()).are_exceeded_by(own + level))) {
            return false;
        }
        own += level;
        levels.total += level;
    }
    ApiCall* const call = payload_if<ApiCall>(request);
    WaitingMark& mark = call != nullptr ? call->waiting : payload_if<ApiPoll>(request)->waiting;
    mark.count = std::shared_ptr<void const>(
        this, [self = shared_from_this(), generation = grain.generation, caller = std::move(caller),
               level](void const*) { self->uncount(generation, caller, level); });
    return true;
}

void WaitingRequests::uncount(std::uint32_t generation, CallerId const& caller,
                              Level level) noexcept
{
    Shard& shard = shard_of(generation);
    LockGuard const guard(shard.lock);
    GrainLevels& levels = shard.grains.at(generation);
    if ((levels.total -= level) == 0) {
        shard.grains.erase(generation);
    } else if ((levels.by_caller.at(caller) -= level) == 0) {
        levels.by_caller.erase(caller);
    }
}

Level WaitingRequests::level_in(std::uint32_t generation) noexcept
{
    Shard& shard = shard_of(generation);
    LockGuard const guard(shard.lock);
    auto const found = shard.grains.find(generation);
    return found != shard.grains.end() ? found->second.total : 0;
}

std::uint32_t WaitingRequests::count_beyond_share(std::uint32_t generation, Envelope& ask) noexcept
{
    Shard& shard = shard_of(generation);
    LockGuard const guard(shard.lock);
    auto const found = shard.grains.find(generation);
    if (found == shard.grains.end()) {
        return 0;
    }
    auto const& [total, by_caller] = found->second;
    auto const own = includes(ask) ? by_caller.find(caller_of_request(ask)) : by_caller.end();
    std::size_t const share = own != by_caller.end() ? messages_of(own->second) : 1;
    std::size_t const all = messages_of(total);
    return static_cast<std::uint32_t>(all - std::min(all, share * by_caller.size()));
}

} // namespace janus::detail
