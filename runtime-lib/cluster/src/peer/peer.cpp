// A peer's turn handles the signals of local actors in `handle`. Then `work` reads frames, runs the
// timers of the parts, and writes what they have queued.

#include "peer/peer.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>

#include "actor/turn.hpp"
#include "message/dead_letter.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/timer.hpp"
#include "peer/client_peers.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

namespace {

constexpr ActorKind peer_kind{"node", MailboxLimits()};

// The links of all members share one wake-up. Clients may be too many to serve at one instant.
Duration time_to_heartbeat(PeerContext const& context)
{
    return context.is_client_link() ? Link::heartbeat_interval
                                    : coalesced_pause(context.runtime, Link::heartbeat_interval);
}

} // namespace

Peer::Peer(PeerContext context)
    : SignalBody(context.cell), context_(context),
      former_generation_(context.cell.generation.load(std::memory_order_relaxed))
{
    cell().owner.store(Owner::peer, std::memory_order_relaxed);
    cell().kind.store(&peer_kind, std::memory_order_relaxed);
    cell().idleness.store(in_background, std::memory_order_relaxed); // even if the node is lost
    cell().generation.store(peer_generation, std::memory_order_release);
}

Peer::~Peer()
{
    cell().owner.store(Owner::none, std::memory_order_relaxed);
    cell().generation.store(former_generation_, std::memory_order_release);
}

Peer::Open Peer::open() const noexcept
{
    return {sender_.pending_bytes(),          calls_.outgoing_count(),   calls_.incoming_count(),
            monitors_.watching_count(),       monitors_.watched_count(), monitors_.link_count(),
            starts_.count() + hosted_.count()};
}

// -- membership

bool Peer::may_reach(Address actor) const noexcept
{
    return !is_node_lost(actor) &&
           (context_.serves_client() ? !context_.is_of_former_client(actor) : has_joined_.load());
}

void Peer::joined(std::string address)
{
    has_joined_.store(true);
    link_.open(std::move(address));
    if (is_member()) {
        heartbeat_.start(time_to_heartbeat(context_));
    }
}

void Peer::begin_next_client()
{
    cell().phase.store(Phase::running, std::memory_order_relaxed);
    link_.reset();
    joined({});
}

void Peer::lost()
{
    bool const ends_client_link = is_member() && context_.is_client_link();
    cell().phase.store(Phase::draining, std::memory_order_relaxed); // see `is_node_lost`
    heartbeat_.stop();
    link_.close();
    std::exchange(queue_, {}); // unlike an assignment, this also frees the buffers
    std::exchange(pieces_, {});
    skipped_bytes_ = 0;
    sender_.on_node_lost();
    calls_.on_node_lost();
    monitors_.on_node_lost();
    starts_.on_node_lost();
    hosted_.on_node_lost();
    backpressure_.on_node_lost();
    reports_.on_node_lost();
    receiver_.on_node_lost();
    liveness_.clear();
    if (ends_client_link) {
        context_.peers.on_client_link_event(*this);
        context_.peers.clients().release(cell());
    }
}

// After this node has taken a new member id, the peer must neither send nor deliver anything, even
// before it has handled `lost`. Its messages come from grains that now live elsewhere.
bool Peer::has_rejoined() const noexcept
{
    return context_.self != context_.peers.self();
}

// -- the turn

Turn Peer::handle(std::unique_ptr<Signal> signal)
{
    if (signal->kind == Signal::Kind::forward) {
        backpressure_.count_taken(level_of(*signal->envelope));
        send_message(signal->to, std::exchange(signal->envelope, nullptr),
                     {.is_admitted = signal->is_admitted});
    } else if (signal->kind == Signal::Kind::call && signal->to.generation == peer_generation) {
        signal->work->run(cell());
    } else if (signal->kind == Signal::Kind::started || signal->kind == Signal::Kind::exited) {
        hosted_.on_child_signal(*signal);
    } else if (context_.is_on_client() && try_refuse_on_client(context_, *signal)) {
        return Turn::continues;
    } else if (leads_to(signal->to)) {
        sender_.send_held_asks(signal->to);
        monitors_.send(*signal);
    } else {
        RemoteMonitors::refuse(*signal);
    }
    if (link_.has_large_write() && !has_rejoined()) {
        link_.flush();
        publish_progress();
    }
    return Turn::continues;
}

bool Peer::has_work() noexcept
{
    return link_.has_work() || queue_.can_feed() ||
           backpressure_.is_outdated(sender_.pending_bytes()) || reports_.has_work() ||
           calls_.is_scan_due() || calls_.frames().has_work() || calls_.withdrawals().has_work() ||
           heartbeat_.has_fired();
}

Turn Peer::work()
{
    read_frames();
    if (context_.serves_client() && is_member()) [[unlikely]] {
        enforce_client_limits(*this);
    }
    if (has_rejoined() || link_.has_failed()) {
        lost();
    }
    if (heartbeat_.take_fired()) {
        heartbeat_.start(time_to_heartbeat(context_));
        link_.on_heartbeat_due();
        sender_.drop_expired_asks();
        calls_.check_deadlines();
        hosted_.update_drain();
        if (context_.serves_client()) {
            context_.peers.on_client_link_event(*this);
        }
    }
    link_.redial_if_due();
    calls_.cancel_abandoned();
    calls_.withdrawals().scan_if_due();
    calls_.frames().expire();
    reports_.report_capacity();
    if (queue_.feed()) {
        sender_.forget_head();
    }

    // A single call leaves at once, because nothing suggests that others will follow.
    bool const is_single_call =
        calls_.is_awaited() && calls_.outgoing_count() + calls_.incoming_count() < 2;
    if (link_.unwritten() != 0 && !is_single_call &&
        pacing_.try_yield_for_more(cell(), link_.unwritten(), calls_.is_awaited())) {
        return Turn::over;
    }
    publish_progress(); // it may queue frames, which should share the write
    link_.flush();
    // Yield between batches, so that receivers handle their messages while those are in the cache.
    if (link_.has_unread() && Pacing::try_yield(cell())) {
        return Turn::over;
    }
    if (calls_.is_awaited()) {
        calls_.clear_awaited();
        Pacing::expect_input();
    }
    return Turn::continues;
}

// Releases what has been waiting for the other node's acknowledgements.
void Peer::publish_progress()
{
    queue_.release_acked_tokens();
    calls_.release_acked_replies();
    sender_.update();
    backpressure_.publish(sender_.pending_bytes());
}

// -- to the other node

void Peer::send_message(Address to, Envelope* envelope, DeliveryOptions options)
{
    if (envelope->operations == &stop_marker) {
        take_stop_reason(envelope); // the stop signal that follows has the same effect
    } else if (leads_to(to)) {
        sender_.send(to, envelope, options);
    } else {
        drop_silently(envelope, AskError{AskError::NodeLost{}});
    }
}

void Peer::send_frame(Address receiver, std::string frame)
{
    if (is_member()) {
        sender_.send_held_asks(receiver);
        queue_.send_to(receiver, std::move(frame));
    }
}

void Peer::send_frame_after_all(Address receiver, std::string frame)
{
    if (is_member()) {
        sender_.send_all_held_asks();
        queue_.send_after_all(receiver, std::move(frame));
    }
}

// -- from the other node

void post_bytes(PeerHandle handle, std::uint64_t connection, std::string_view piece)
{
    handle.post([connection, bytes = std::string(piece)](Peer& peer) {
        peer.link().on_bytes(connection, bytes);
    });
}

void Peer::read_frames()
{
    for (std::size_t left = turn_budget - 1; left > 0 && !has_rejoined(); --left) {
        std::optional<Frame> const frame = link_.next_frame();
        if (!frame) {
            break;
        }
        if (frame->kind == FrameKind::piece) {
            on_piece(frame->content);
        } else {
            on_frame(*frame);
        }
    }
    receiver_.check_mailbox();
}

// Messages bypass the table, because they are by far the most frequent frames.
void Peer::on_frame(Frame const& frame)
{
    if (frame.kind == FrameKind::message) {
        receiver_.on_message(frame.content);
    } else if (context_.serves_client() && !may_client_send(context_, frame)) {
        drop_client(context_, fmt::format("a frame of kind {}, which only nodes may send",
                                          static_cast<int>(frame.kind)));
    } else if (!context_.peers.frames().dispatch(*this, frame)) {
        context_.reject(Rejected::frame, "a damaged frame");
    }
}

void Peer::on_piece(std::string_view piece)
{
    if (skipped_bytes_ != 0) {
        skipped_bytes_ -= std::min(skipped_bytes_, piece.size());
        return;
    }
    pieces_.allow(FrameReader::max_member_frame);
    pieces_.add(piece);
    if (!pieces_.is_ready()) {
        return;
    }
    if (std::optional<Frame> const whole = pieces_.next()) {
        on_frame(*whole);
    } else {
        context_.reject(Rejected::frame, "a damaged frame");
        skipped_bytes_ = pieces_.missing_bytes(); // they must not be read as further frames
    }
    std::exchange(pieces_, {}); // also frees the buffer
}

void Peer::add_own_frames(FrameTable& table)
{
    table.add<ReplyFrame>([](Peer& peer, ReplyFrame const& frame) { peer.calls_.on_reply(frame); });
    table.add<CancelFrame>(
        [](Peer& peer, CancelFrame const& frame) { peer.calls_.cancel_incoming(frame.call); });
    table.add<WithdrawalFrame>([](Peer& peer, WithdrawalFrame const& frame) {
        peer.calls_.withdrawals().on_frame(frame);
    });
    table.add<SignalFrame>(
        [](Peer& peer, SignalFrame const& frame) { peer.monitors_.on_signal(frame); });
    table.add<MailboxFrame>(
        [](Peer& peer, MailboxFrame const& frame) { peer.backpressure_.on_report(frame); });
    table.add<TypesFrame>(
        [](Peer& peer, TypesFrame const& frame) { peer.receiver_.on_types(frame); });
    table.add<StartActorFrame>(
        [](Peer& peer, StartActorFrame const& frame) { peer.hosted_.on_start(frame); });
    table.add<ChildCommandFrame>(
        [](Peer& peer, ChildCommandFrame const& frame) { peer.hosted_.on_command(frame); });
    table.add<ActorReportFrame>(
        [](Peer& peer, ActorReportFrame const& frame) { peer.starts_.on_report(frame); });
    table.add<WatchFrame>([](Peer& peer, WatchFrame const& frame) {
        PeerReferences& references = peer.context_.references;
        if (Address const actor = references.import_actor(frame.actor, {}); actor.cell != nullptr) {
            references.report_end_of(actor);
        } else {
            peer.queue_.send_after_all(BulkLane::unordered, to_frame(EndedFrame{frame.actor}));
        }
    });
    table.add<EndedFrame>([](Peer& peer, EndedFrame const& frame) {
        if (frame.actor.node == peer.context_.node) {
            peer.liveness_.set_ended({&peer.cell(), frame.actor.generation, frame.actor.number});
        } else if (peer.context_.serves_client()) {
            Address const actor = peer.context_.references.import_actor(frame.actor, {});
            if (actor.cell == &peer.cell()) {
                peer.liveness_.set_ended(actor);
            }
        }
    });
}

} // namespace janus::detail
