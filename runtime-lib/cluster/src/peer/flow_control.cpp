// Backpressure acts on the MailboxFrames that MailboxReports sends from the other node.

#include "peer/flow_control.hpp"

#include <algorithm>
#include <utility>

#include <janus/detail/message/actor_kind.hpp>

#include "message/mailbox/backpressure.hpp"
#include "peer/cluster_bugs.hpp"
#include "peer/cluster_thresholds.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

namespace {

// Senders that cannot pause are refused above the default size of a mailbox.
constexpr std::size_t max_queued_bytes = MailboxOptions{}.bytes;

} // namespace

// -- pausing the senders of this node

bool Backpressure::has_capacity(Address receiver) const noexcept
{
    return queued_bytes() < ClusterThresholds::send_window_bytes() &&
           !MailboxLimits().are_exceeded_by(context_.cell.backlog.load()) &&
           (overfilled_count_.load() == 0 || state_of(receiver) != MailboxFrame::overfilled);
}

bool Backpressure::is_queue_full() const noexcept
{
    return unacked_bytes() >= max_queued_bytes;
}

bool Backpressure::is_mailbox_full(Address receiver) const noexcept
{
    return full_count_.load() != 0 && state_of(receiver) != MailboxFrame::not_full;
}

MailboxFrame::State Backpressure::state_of(Address receiver) const noexcept
{
    LockGuard const guard(lock_);
    auto const found = full_.find(receiver_key(receiver));
    return found == full_.end() ? MailboxFrame::not_full : found->second.state;
}

void Backpressure::add_stages_after(Address receiver, std::vector<Address>& stages) const
{
    LockGuard const guard(lock_);
    if (auto const found = full_.find(receiver_key(receiver)); found != full_.end()) {
        stages.insert(stages.end(), found->second.stages.begin(), found->second.stages.end());
    }
}

void Backpressure::on_report(MailboxFrame const& frame)
{
    Address const receiver = context_.import_remote(frame.actor);
    if (receiver.cell == nullptr || frame.state > MailboxFrame::full) {
        return;
    }
    std::vector<Address> stages;
    for (std::int64_t i = 0; i < frame.stages.len() && !context_.is_client_link(); ++i) {
        if (Address const stage = context_.references.import_actor(frame.stages[i], {});
            stage.cell != nullptr) {
            stages.push_back(stage);
        }
    }
    set_state(receiver, static_cast<MailboxFrame::State>(frame.state), std::move(stages));
}

void Backpressure::set_state(Address receiver, MailboxFrame::State state,
                             std::vector<Address> stages)
{
    FullGrains& full_grains = context_.peers.totals().full_grains;
    LockGuard const guard(lock_);
    auto const former = full_.extract(receiver_key(receiver));
    // The new state is counted before the former state is removed, so that a sender never sees a
    // mailbox that stays full as having capacity.
    if (state != MailboxFrame::not_full) {
        full_.emplace(receiver_key(receiver), FullMailbox{receiver, state, std::move(stages)});
        overfilled_count_ += state == MailboxFrame::overfilled ? 1 : 0;
        full_grains.add(receiver);
    }
    if (!former.empty()) {
        full_grains.remove(receiver);
        if (former.mapped().state == MailboxFrame::overfilled) {
            --overfilled_count_;
            may_release_ = true;
        }
    }
    full_count_.store(full_.size());
}

void Backpressure::on_node_lost()
{
    while (!full_.empty()) {
        set_state(full_.begin()->second.receiver, MailboxFrame::not_full);
    }
    may_release_ = true;
}

// This node does not count as idle until the other node has acknowledged everything.
void Backpressure::publish(std::size_t unacked)
{
    std::size_t const before = unacked_bytes_.exchange(unacked);
    if (before == 0 && unacked != 0) {
        context_.runtime.begin_pending();
    }
    // This is a single step, so that a sender never counts a frame twice or not at all.
    std::size_t const queued_before =
        queued_bytes_.fetch_add(unacked - before - std::exchange(arrived_bytes_, 0));
    if (std::exchange(may_release_, false) ||
        queued_before >= ClusterThresholds::send_window_bytes()) {
        release_waiting(context_.cell);
    }
    if (before != 0 && unacked == 0) {
        context_.runtime.end_pending();
    }
}

// -- reports about full mailboxes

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
