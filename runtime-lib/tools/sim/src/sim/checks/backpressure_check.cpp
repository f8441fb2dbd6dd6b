#include "sim/checks/backpressure_check.hpp"

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/envelope.hpp>

#include "message/mailbox/backpressure.hpp"
#include "roles/cluster_member.hpp"

namespace janus::detail {

void BackpressureCheck::arrives(Crossing const& message, std::int64_t left)
{
    constexpr std::int64_t time_to_hear = 3'000; // allows for a slow network and reconnects
    Address const grain = message.receiver;
    // Requests, and messages under other mailbox policies, are refused instead of delayed.
    if (!grain.is_grain() || message.is_transferred || message.envelope.slot != 0 ||
        has_capacity(grain) || grain.cell->kind.load()->limits.policy != MailboxPolicy::suspend) {
        return;
    }
    // A node that stops hands over its last messages, whatever the mailboxes hold.
    if (ClusterMember* const host = grain.cell->runtime->find<ClusterMember>()) {
        auto const view = host->placement().membership();
        if (Member const* const sender = view->find(message.from); sender && sender->is_draining) {
            return;
        }
    }
    auto const known = std::ranges::find_if(overfull_, [&](Overfull const& one) {
        return one.sender == message.from && one.grain.cell == grain.cell;
    });
    if (known == overfull_.end()) {
        overfull_.push_back({message.from, grain, verdict_.now()});
    } else if (verdict_.calm_time(known->since, left) > time_to_hear) {
        verdict_.record_violation(fmt::format("a node keeps sending to the full mailbox of {}",
                                              activation_of(*grain.cell).text()));
    }
}

void BackpressureCheck::drop_recovered_mailboxes()
{
    std::erase_if(overfull_, [](Overfull const& one) { return has_capacity(one.grain); });
}

void BackpressureCheck::forget(Runtime const& node)
{
    std::erase_if(overfull_, [&](Overfull const& one) { return one.grain.cell->runtime == &node; });
}

} // namespace janus::detail
