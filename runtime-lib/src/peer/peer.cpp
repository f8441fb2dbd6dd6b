#include "peer/peer.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>

#include "actor/turn.hpp"
#include "message/backpressure.hpp"
#include "message/inbox_level.hpp"
#include "wire/message_types.hpp"

namespace janus::detail {

namespace {

constexpr ActorKind peer_kind{"node", MailboxLimits()};
constexpr std::int64_t first_redial = 50; // milliseconds
constexpr std::int64_t last_redial = 500;
constexpr std::size_t large_write = std::size_t{256} << 10;

} // namespace

Peer::Peer(Cell& cell, Peers& peers, NodeId node, ReferenceTable& references)
    : SignalBody(cell), peers_(peers), self_(peers.self()), node_(node), references_(references),
      former_generation_(cell.generation.load(std::memory_order_relaxed))
{
    cell.kind.store(&peer_kind, std::memory_order_relaxed);
    cell.idleness.store(in_background, std::memory_order_relaxed); // even if the node is lost
    cell.generation.store(own_generation, std::memory_order_release);
}

Peer::~Peer()
{
    disarm(redial_);
    cell().owner.store(Owner::none, std::memory_order_relaxed);
    cell().generation.store(former_generation_, std::memory_order_release);
}

Turn Peer::handle(std::unique_ptr<Signal> signal)
{
    if (signal->kind == Signal::Kind::call && signal->to.generation == own_generation) {
        signal->work->run(cell());
    } else if (signal->kind == Signal::Kind::forward) {
        cell().backlog.fetch_sub(level_of(*signal->envelope));
        send_message(signal->to, std::exchange(signal->envelope, nullptr));
    } else if (state_ == State::member) {
        send_signal(*signal);
    } else {
        reply_for_lost_node(*signal);
    }
    if (reliable_link_.unwritten() >= large_write) {
        flush();
    }
    return Turn::continues;
}

bool Peer::has_work() noexcept
{
    bool const has_capacity_again =
        std::ranges::any_of(full_here_, [](Full const& full) { return has_capacity(full.actor); });
    return has_unread_ || reliable_link_.unwritten() != 0 || bulk_.can_feed(reliable_link_) ||
           unacked_bytes() != unacked_bytes_.load() || has_capacity_again ||
           (waits_for_soon_ ? soon_.fired.load(std::memory_order_acquire) : has_pending_work()) ||
           (redial_after_ != 0 && redial_.fired.load(std::memory_order_acquire));
}

void Peer::flush()
{
    reliable_link_.flush();
    publish_unacked_bytes();
    release_waiting(cell());
}

Turn Peer::work()
{
    if (has_unread_) {
        read_frames(turn_budget - 1);
    }
    report_capacity();
    while (bulk_.can_feed(reliable_link_)) {
        bulk_.feed(reliable_link_);
        sent_ = {}; // a completed bulk message changes the receiver's cached head
    }
    if (reliable_link_.unwritten() != 0 && !is_awaited_ &&
        pacing_.waits_for_more(cell(), reliable_link_.unwritten())) {
        return Turn::over;
    }
    bool const is_due = soon_.fired.exchange(false, std::memory_order_acq_rel);
    if (is_due && std::exchange(has_abandoned_, false)) {
        cancel_abandoned();
    }
    is_due || reliable_link_.unwritten() != 0 || reliable_link_.bytes_to_ack() >= large_write
        ? flush()
        : publish_unacked_bytes();
    waits_for_soon_ = waits_for_soon_ && !is_due;
    if (!waits_for_soon_ && has_pending_work()) {
        waits_for_soon_ = true;
        disarm(soon_);
        arm(soon_, cell(), now_milliseconds(cell()) + 5);
    }
    if (redial_after_ != 0 && redial_.fired.load(std::memory_order_acquire)) {
        redial_.fired.store(false, std::memory_order_relaxed);
        dial();
    }
    // Yield between batches, so that receivers handle their messages while those are in the cache.
    if (has_unread_ && pacing_.try_yield(cell())) {
        return Turn::over;
    }
    if (std::exchange(is_awaited_, false)) {
        pacing_.poll(cell(), reliable_link_);
    }
    return Turn::continues;
}

Peer::Open Peer::open() const noexcept
{
    return {unacked_bytes(),  calls_.size(),   incoming_.size(),
            watching_.size(), watched_.size(), links_.size()};
}

std::string Peer::described() const
{
    return peers_.runtime().nodes->describe(node_);
}

void Peer::reject(Rejected what, std::string const& sent)
{
    peers_.rejections().add(what, fmt::format("{} sends {}", described(), sent));
}

// -- the connection

void Peer::joined(std::string address)
{
    if (state_ == State::unknown) {
        state_ = State::member;
    }
    if (address_.empty() && !address.empty()) {
        address_ = std::move(address);
        dial();
    }
}

// Only the node with the smaller id dials, so that two nodes never dial each other.
void Peer::dial()
{
    if (state_ != State::member || self_ > node_) {
        return;
    }
    peers_.net().connect(address_, [&cell = cell()](std::unique_ptr<Stream> stream, bool) {
        auto const made = std::make_shared<std::unique_ptr<Stream>>(std::move(stream));
        post_to_peer(cell, [made](Peer& peer) { peer.dialled(std::move(*made)); });
    });
}

void Peer::dialled(std::unique_ptr<Stream> stream)
{
    if (stream == nullptr || state_ != State::member) {
        return disconnect();
    }
    stream_ = peers_.new_number();
    reader_ = FrameReader();
    handshake_ = std::move(stream);
    handshake_->write(to_frame(hello()));
    handshake_->read([&cell = cell(), number = stream_](std::string_view piece) {
        post_to_peer(
            cell, [number, bytes = std::string(piece)](Peer& peer) { peer.read(number, bytes); });
    });
}

void Peer::accepted(std::unique_ptr<Stream> stream, std::uint64_t number, Hello const& hello)
{
    if (state_ != State::member || hello.attempt < attempt_) {
        return;
    }
    attempt_ = hello.attempt;
    stream->write(to_frame(this->hello()));
    stream_ = number;
    reader_ = FrameReader();
    if (!resume_link(std::move(stream), hello)) {
        disconnect();
    }
}

bool Peer::resume_link(std::unique_ptr<Stream> stream, Hello const& hello)
{
    if (!reliable_link_.connect(std::move(stream), hello.received)) {
        reject(Rejected::frame, "a handshake that acknowledges frames that were never sent");
        return false;
    }
    reader_.allow(FrameReader::max_member_frame);
    if (hello.types != message_type_digest(cell().runtime->types) &&
        !std::exchange(has_sent_types_, true)) {
        reliable_link_.send(TypesFrame{message_type_list(cell().runtime->types)});
    }
    return true;
}

// Logs the differences between the two programs' message types before the first message fails.
void Peer::on_types(TypesFrame const& frame)
{
    if (!std::exchange(has_compared_types_, true)) {
        Runtime& runtime = *cell().runtime;
        log_type_differences(runtime.log(), described(), frame.types, runtime.types);
    }
}

Hello Peer::hello() const
{
    Hello hello;
    hello.cluster = String(peers_.cluster());
    hello.node = self_;
    hello.attempt = stream_;
    hello.to = node_;
    hello.received = reliable_link_.received();
    hello.types = message_type_digest(cell().runtime->types);
    return hello;
}

void Peer::disconnect()
{
    reliable_link_.disconnect();
    handshake_ = nullptr;
    stream_ = 0;
    has_unread_ = false;
    if (state_ == State::member && self_ < node_) {
        redial_after_ = std::clamp(redial_after_ * 2, first_redial, last_redial);
        disarm(redial_);
        arm(redial_, cell(), now_milliseconds(cell()) + redial_after_);
    }
}

void Peer::read(std::uint64_t stream, std::string_view piece)
{
    if (stream != stream_) {
        return; // the stream has been replaced
    }
    reader_.add(piece);
    has_unread_ = true;
    if (piece.empty()) {
        read_frames(SIZE_MAX);
        disconnect();
    }
}

void Peer::read_frames(std::size_t max_frames)
{
    for (; has_unread_ && max_frames > 0; --max_frames) {
        std::optional<Frame> const frame = reader_.next();
        has_unread_ = frame && self_ == peers_.self() && on_frame(*frame);
    }
    if (reader_.failed()) {
        reject(Rejected::frame, "a frame of an impossible length; reconnecting");
        disconnect();
    }
}

// Returns false if the rest of the stream must not be read.
bool Peer::on_frame(Frame const& frame)
{
    if (!reliable_link_.is_connected()) {
        return on_hello(frame);
    }
    if (is_counted(frame.kind)) {
        reliable_link_.count_received(frame);
        frame.kind == FrameKind::piece ? on_piece(frame.content) : on_counted_frame(frame);
    } else if (Option<Received> const received = frame.as<Received>(); received.is_none()) {
        reject(Rejected::frame, "a damaged frame");
    } else if (!reliable_link_.on_ack(received->count)) {
        reject(Rejected::frame, "an acknowledgement of frames that were never sent");
        disconnect();
        return false;
    }
    return true;
}

void Peer::on_piece(std::string_view piece)
{
    pieces_.allow(FrameReader::max_member_frame);
    pieces_.add(piece);
    std::optional<Frame> const whole = pieces_.next();
    if (whole) {
        on_counted_frame(*whole);
    } else if (pieces_.failed()) {
        reject(Rejected::frame, "a damaged frame");
    }
    if (whole || pieces_.failed()) {
        std::exchange(pieces_, {}); // also frees the buffer
    }
}

void Peer::on_counted_frame(Frame const& frame)
{
    if (frame.kind == FrameKind::message) {
        on_message(frame.content);
    } else if (Option<ControlFrame> const control = frame.as<ControlFrame>()) {
        on_control_message(*control);
    } else if (Option<MailboxFrame> const mailbox = frame.as<MailboxFrame>()) {
        set_full_there(import_there(mailbox->actor), mailbox->is_full);
    } else if (Option<ReplyFrame> const reply = frame.as<ReplyFrame>()) {
        on_reply(*reply);
    } else if (Option<TypesFrame> const types = frame.as<TypesFrame>()) {
        on_types(*types);
    } else if (Option<SignalFrame> const signal = frame.as<SignalFrame>()) {
        on_signal(*signal);
    } else if (Option<CancelFrame> const cancel = frame.as<CancelFrame>()) {
        incoming_.cancel(cancel->call);
    } else if (frame.kind <= FrameKind::piece) { // other kinds come from a newer version
        reject(Rejected::frame, "a damaged frame");
    }
}

bool Peer::on_hello(Frame const& frame)
{
    Option<Hello> const hello = frame.as<Hello>();
    if (std::string const conflict = hello ? version_conflict(*hello) : ""; !conflict.empty()) {
        peers_.rejections().add(Rejected::unauthenticated,
                                fmt::format("the node at '{}' is refused: {}", address_, conflict));
        disconnect();
        return false;
    }
    if (handshake_ == nullptr || hello.is_none() || hello->node != node_ ||
        hello->cluster.view() != peers_.cluster() || !resume_link(std::move(handshake_), *hello)) {
        peers_.rejections().add(Rejected::unauthenticated,
                                fmt::format("expected {} at '{}', but the handshake does not match",
                                            described(), address_));
        disconnect();
        return false;
    }
    redial_after_ = 0;
    return true;
}

} // namespace janus::detail
