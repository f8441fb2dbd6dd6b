// Backpressure between nodes. Senders wait when a remote mailbox is full, as they do for a local
// one, and also when too many bytes are unacknowledged. Messages already in transit are still
// delivered.

#include <janus/detail/message/actor_kind.hpp>

#include "message/backpressure.hpp"
#include "peer/peer.hpp"

namespace janus::detail {

bool Peer::can_accept(Address to, bool is_strict) noexcept
{
    constexpr std::size_t window = std::size_t{4} << 20;
    constexpr std::size_t max_queued_bytes = std::size_t{64} << 20;
    if (unacked_bytes_.load() >= (is_strict ? max_queued_bytes : window) ||
        (!is_strict && MailboxLimits().are_exceeded_by(cell().backlog.load()))) {
        return false;
    }
    if (!has_full_there_.load()) {
        return true;
    }
    LockGuard const guard(full_lock_);
    return std::ranges::find(full_there_, to) == full_there_.end();
}

void Peer::set_full_there(Address actor, bool is_full)
{
    LockGuard const guard(full_lock_);
    std::erase(full_there_, actor);
    if (is_full) {
        full_there_.push_back(actor);
    }
    has_full_there_.store(!full_there_.empty());
}

void Peer::keep_until_acked(std::shared_ptr<void const> token)
{
    tokens_.emplace_back(std::nullopt, std::move(token));
    drop_acked_tokens();
}

void Peer::drop_acked_tokens()
{
    for (auto& [end, token] : tokens_) {
        if (!end && bulk_.size() == 0) {
            end = reliable_link_.end();
        }
    }
    std::erase_if(tokens_, [this](auto const& one) {
        return one.first && *one.first <= reliable_link_.end() - reliable_link_.unacked_bytes();
    });
}

// This node does not count as idle until the other node has acknowledged everything.
void Peer::publish_unacked_bytes()
{
    drop_acked_tokens();
    incoming_.release_acked(bulk_.end(reliable_link_), [this](SendPosition position) {
        return bulk_.is_acked(position, reliable_link_);
    });
    std::size_t const now = unacked_bytes();
    std::size_t const before = unacked_bytes_.exchange(now);
    if (before == 0 && now != 0) {
        cell().runtime->begin_pending();
    } else if (before != 0 && now == 0) {
        cell().runtime->end_pending();
    }
}

void Peer::report_full(Address actor, ActorName const& name)
{
    if (std::ranges::find(full_here_, actor, &Full::actor) == full_here_.end()) {
        full_here_.push_back({actor, name});
        cell().runtime->add_waiting_sender(*actor.cell, cell());
        reliable_link_.send(MailboxFrame{name, true});
    }
}

void Peer::report_capacity()
{
    std::erase_if(full_here_, [this](Full const& full) {
        bool const is_over = has_capacity(full.actor);
        if (is_over) {
            reliable_link_.send(MailboxFrame{full.name, false});
        } else if (!full.actor.cell->backpressure.load()) {
            cell().runtime->add_waiting_sender(*full.actor.cell, cell());
        }
        return is_over;
    });
}

} // namespace janus::detail
