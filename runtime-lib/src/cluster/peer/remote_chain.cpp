#include "peer/remote_chain.hpp"

#include <janus/detail/message/actor_kind.hpp>

namespace janus::detail {

namespace {

constexpr std::int64_t max_chain_length = 64; // a longer cycle ends by a timeout

// A caller in a received chain. `waiter` is set only on the caller's own node, because a request to
// that caller ends up there.
struct RemoteLink final : ReplySlot {
    static void destroy(ReplySlot* slot) noexcept { delete static_cast<RemoteLink*>(slot); }
    static constexpr ReplyOperations own_operations{nullptr, &destroy, false};

    explicit RemoteLink(ActorName caller) : ReplySlot(own_operations), name(std::move(caller)) {}
    ActorName const name;
};

} // namespace

List<ChainedCaller> export_callers(ReplySlot const& request, PeerReferences& table)
{
    List<ChainedCaller> callers;
    for (ReplySlot const* link = &request;
         link != nullptr && !link->has_reply() && callers.len() < max_chain_length;
         link = link->parent) {
        if (link->operations == &RemoteLink::own_operations) {
            callers.push({static_cast<RemoteLink const*>(link)->name, link->is_post,
                          link->is_sender_stalled});
        } else if (link->is_post) {
            callers.push({.is_post = true, .is_sender_stalled = link->is_sender_stalled});
        } else if (link->waiter != nullptr && link->waiter->kind.load()->protocols != nullptr) {
            if (Address const caller = address_of(*link->waiter);
                caller.generation == link->waiter_generation) {
                ActorName name = table.name_of(caller);
                name.node = table.this_node();
                callers.push({std::move(name)});
            }
        }
    }
    return callers;
}

void import_callers(ReplySlot& request, List<ChainedCaller> const& callers, ReferenceTable& table)
{
    for (std::int64_t i = std::min(callers.len(), max_chain_length); i-- > 0;) {
        auto* const link = new RemoteLink(callers[i].actor);
        link->is_post = callers[i].is_post;
        link->is_sender_stalled = link->is_post && callers[i].is_sender_stalled;
        if (!link->is_post && link->name.node == table.this_node()) {
            Address const caller = table.import_actor(link->name, {});
            link->waiter = caller.cell;
            link->waiter_generation = caller.generation;
        }
        link->parent = std::exchange(request.parent, link);
    }
}

} // namespace janus::detail
