#include "peer/flow_control/mailbox_reports.hpp"

#include <algorithm>

#include <janus/detail/message/actor_kind.hpp>

#include "message/mailbox/backpressure.hpp"
#include "peer/cluster_bugs.hpp"
#include "peer/cluster_thresholds.hpp"

namespace janus::detail {

void MailboxReports::report_if_full(Address receiver, ActorName const& name, bool was_overfilled)
{
    MailboxPolicy const policy = receiver.cell->kind.load(std::memory_order_relaxed)->limits.policy;
    if (has_capacity(receiver) || policy == MailboxPolicy::drop_oldest ||
        context_.runtime.should_inject(bugs::hides_full_mailbox)) {
        return;
    }
    bool const pauses_senders = was_overfilled && policy == MailboxPolicy::suspend;
    MailboxFrame::State const state =
        pauses_senders ? MailboxFrame::overfilled : MailboxFrame::full;
    Reported& reported = reported_[receiver_key(receiver)];
    if (reported.state == state || reported.state == MailboxFrame::overfilled) {
        return;
    }
    reported = {receiver, name, state};
    queue_.send(MailboxFrame{name, state});
    if (pauses_senders) {
        context_.runtime.add_waiting_sender(receiver, context_.cell);
    }
    scan_.start(scan_delay(reported_.size()));
}

std::size_t MailboxReports::add_excess(Address receiver, std::size_t bytes)
{
    auto const found = reported_.find(receiver_key(receiver));
    return found != reported_.end() ? found->second.excess_bytes += bytes : 0;
}

// A mailbox that gains capacity wakes the peer without saying which mailbox it is. A few mailboxes
// are therefore checked in every turn, but many only when the timer fires.
bool MailboxReports::should_scan() const noexcept
{
    return scan_.has_fired() ||
           (reported_.size() <= ClusterThresholds::max_mailboxes_checked_per_turn() &&
            std::ranges::any_of(
                reported_, [](auto const& entry) { return has_capacity(entry.second.receiver); }));
}

void MailboxReports::scan()
{
    for (auto entry = reported_.begin(); entry != reported_.end();) {
        auto& [receiver, name, state, excess_bytes, stages] = entry->second;
        if (has_capacity(receiver)) {
            queue_.send(MailboxFrame{name, MailboxFrame::not_full});
            entry = reported_.erase(entry);
            continue;
        }
        // Other senders have filled the mailbox again since it released its waiting senders.
        // They are always faster, so the other node would never get its turn.
        if (state == MailboxFrame::overfilled &&
            !context_.runtime.has_waiting_sender(*receiver.cell, context_.cell)) {
            state = MailboxFrame::full;
            excess_bytes = 0;
            queue_.send(MailboxFrame{name, state});
        }
        if (state == MailboxFrame::overfilled && !context_.is_client_link()) {
            report_stages(entry->second);
        }
        ++entry;
    }
    scan_.stop();
    if (!reported_.empty()) {
        scan_.start(scan_delay(reported_.size()));
    }
}

void MailboxReports::report_stages(Reported& reported)
{
    std::vector<Address> stages = stages_after(reported.receiver);
    if (stages == reported.stages) {
        return;
    }
    MailboxFrame frame{reported.name, reported.state};
    for (Address const stage : stages) {
        ActorName name = context_.references.name_of(stage);
        if (name.key.view().size() <= max_stage_key_bytes) {
            frame.stages.push(std::move(name));
        }
    }
    queue_.send(frame);
    reported.stages = std::move(stages);
}

void MailboxReports::on_node_lost()
{
    reported_.clear();
    scan_.stop();
}

} // namespace janus::detail
