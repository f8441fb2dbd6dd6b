// The coroutine `keep_connected` is the life of a link. The event handlers change the link's state
// and then poll that coroutine. Pacing comes last.

#include "peer/link/link.hpp"

#include <utility>

#include <fmt/format.h>

#include "peer/cluster_bugs.hpp"
#include "peer/peer.hpp"
#include "peer/peers.hpp"
#include "scheduler/this_thread.hpp"
#include "seams/backoff.hpp"
#include "wire/type_registry.hpp"

namespace janus::detail {

namespace {

// The backoff between attempts stays short, because calls wait while the link is down.
constexpr Duration min_redial_delay = milliseconds(50);
constexpr Duration max_redial_delay = milliseconds(500);
// A client may never reach a node, for example behind a firewall, and then uses another one.
constexpr Duration max_first_dial_delay = seconds(3);
// An acknowledgement waits for other frames with which it can share a write, because a write of its
// own wakes both nodes. The longer delay must not make the link look stalled to `MessageSender`.
constexpr Duration ack_delay = milliseconds(100);
constexpr Duration requested_ack_delay = milliseconds(5);

bool is_silent(LinkConnection const& connection)
{
    return connection.silence > Link::silence_limit;
}

} // namespace

Link::Link(PeerContext const& context, ReliableLink& reliable)
    : context_(context), reliable_(reliable), redial_(context.cell), ack_timer_(context.cell)
{}

// -- the protocol

// Only the node with the smaller id dials, so that two nodes never dial each other. A client dials
// every node.
PolledTask<> Link::keep_connected()
{
    for (bool is_redial = false;; is_redial = true) {
        PolledTask<> dialling = dial_until_up(is_redial);
        co_await until([&] { return offer_.has_value() || (is_dialler() && dialling.poll()); });
        if (offer_.has_value() && !accept_offer()) {
            continue;
        }
        without_contact_ = {};
        if (is_reported_down_.exchange(false)) {
            context_.runtime.log().write(
                LogLevel::info,
                fmt::format("cluster: the link to {} is restored", context_.describe()));
        }

        // The other node dials again only after it has given up the present connection.
        LinkConnection const& working = std::get<Up>(state_).connection;
        co_await until([&] {
            return (working.has_ended && !has_unread_) || is_silent(working) || offer_.has_value();
        });
        drop_connection();
    }
}

PolledTask<> Link::dial_until_up(bool must_wait)
{
    co_await until([&] { return !address_.empty(); });
    Duration const max_delay =
        context_.is_on_client() && !has_been_up_ ? max_first_dial_delay : max_redial_delay;
    for (RetryBackoff backoff(min_redial_delay, max_delay);; must_wait = true) {
        if (must_wait) {
            redial_.start(backoff.next(context_.runtime.random()));
            co_await until([&] { return redial_.take_fired(); });
        }
        std::optional<LinkConnection>& adopted = std::get<Down>(state_).adopted;
        PolledTask<bool> attempt = adopted ? shake_hands(*std::move(adopted)) : dial();
        bool const has_succeeded = co_await attempt;
        if (has_succeeded) {
            co_return;
        }
        drop_connection();
    }
}

PolledTask<bool> Link::dial()
{
    Dialling& dialling = state_.emplace<Dialling>();
    PeerHandle const handle = context_.handle;
    context_.peers.net().connect(address_, [handle](std::unique_ptr<Stream> made, bool is_refused) {
        handle.post([made = std::move(made), is_refused](Peer& peer) mutable {
            peer.link().on_dialled(std::move(made), is_refused);
        });
    });
    co_await until([&] { return dialling.result.has_value(); });
    std::unique_ptr<Stream> stream = *std::move(dialling.result);
    if (stream == nullptr) {
        co_return false;
    }

    std::uint64_t const number = context_.peers.new_number();
    stream->read([handle, number](std::string_view piece) { post_bytes(handle, number, piece); });
    LinkConnection dialled{std::move(stream), number};
    PolledTask<bool> shaking = shake_hands(std::move(dialled));
    bool const has_succeeded = co_await shaking;
    co_return has_succeeded;
}

PolledTask<bool> Link::shake_hands(LinkConnection connection)
{
    connection.stream->write(to_frame(own_hello(context_.peers.new_number())));
    LinkConnection& fresh = state_.emplace<Handshaking>().connection;
    fresh = std::move(connection);
    co_await until([&] { return fresh.reader.is_ready() || fresh.has_ended || is_silent(fresh); });
    if (!fresh.reader.is_ready()) {
        co_return false;
    }

    std::optional<Frame> const first = fresh.reader.next();
    Option<Hello> const hello = first ? first->as<Hello>() : Option<Hello>();
    if (hello.is_some() && context_.is_on_client() &&
        (hello->has_expired || !hello->refusal.is_empty())) {
        has_failed_ = has_been_up_;
        co_return false;
    }
    co_return accept_reply(hello) && resume(std::move(fresh), *hello);
}

// PeerAcceptor has already checked the handshake of an offered connection.
bool Link::accept_offer()
{
    Offer offer = *std::exchange(offer_, std::nullopt);
    redial_.stop();
    drop_connection();
    offer.connection.stream->write(to_frame(own_hello(offer.connection.number)));
    return resume(std::move(offer.connection), offer.hello);
}

// -- the handshake

Hello Link::own_hello(std::uint64_t attempt) const
{
    return {.cluster = String(context_.peers.cluster()),
            .node = context_.self,
            .to = context_.node,
            .attempt = attempt,
            .received = reliable_.received(),
            .types = message_type_digest(context_.runtime.types),
            .link = context_.is_on_client() ? context_.cell.number.load() : 0,
            .resumes = context_.is_on_client() && has_been_up_};
}

// Checks the reply to this node's handshake, and logs why it is refused.
bool Link::accept_reply(Option<Hello> const& hello) const
{
    std::string reason = hello ? version_conflict(*hello) : "";
    if (reason.empty() &&
        (hello.is_none() || hello->node != context_.node ||
         (hello->cluster.view() != context_.peers.cluster() && !context_.is_on_client()))) {
        reason = fmt::format("its handshake does not come from {}", context_.describe());
    }
    if (!reason.empty()) {
        context_.peers.rejections().add(
            Rejected::unauthenticated,
            fmt::format("the node at '{}' is refused: {}", address_, reason));
    }
    return reason.empty();
}

// Makes `connection` the working connection. If the handshake is impossible, it leaves the
// connection with the caller.
bool Link::resume(LinkConnection&& connection, Hello const& hello)
{
    if (!reliable_.resume(hello.received)) {
        context_.reject(Rejected::frame,
                        "a handshake that acknowledges frames that were never sent");
        return false;
    }
    connection.reader.allow(FrameReader::max_member_frame);
    connection.stream->read_through(context_.runtime.poller());
    state_ = Up{std::move(connection)};
    has_unread_ = true;
    has_been_up_ = true;
    set_connected(true);
    // A client lacks most of the node's types, which is not worth a line in the node's log.
    if (!context_.is_on_client() && hello.types != message_type_digest(context_.runtime.types) &&
        !std::exchange(has_sent_types_, true)) {
        reliable_.send(TypesFrame{message_type_list(context_.runtime.types)});
    }
    return true;
}

// -- events

void Link::open(std::string address)
{
    if (std::holds_alternative<Unopened>(state_)) {
        state_ = Down{};
        task_ = keep_connected();
    }
    if (is_open()) {
        if (address_.empty() || (context_.is_on_client() && !address.empty())) {
            address_ = std::move(address);
        }
        task_->poll();
    }
}

void Link::close()
{
    task_.reset();
    drop_connection();
    state_ = Closed{};
    is_reported_down_.store(false);
    has_failed_ = false;
    redial_.stop();
    ack_timer_.stop();
}

void Link::reset()
{
    JANUS_ASSERT(!is_open());
    state_ = Unopened{};
    latest_attempt_ = 0;
    has_sent_types_ = has_been_up_ = false;
    without_contact_ = {};
}

void Link::give_up() noexcept
{
    JANUS_ASSERT(context_.is_client_link());
    has_failed_ = true;
    has_unread_ = false;
}

void Link::set_connected(bool is_now_connected)
{
    if (is_connected_.exchange(is_now_connected) == is_now_connected) {
        return;
    }
    if (context_.is_client_link()) {
        context_.peers.on_client_link_event(*context_.handle.peer);
    } else if (!is_now_connected && context_.peers.on_disconnected) {
        context_.peers.on_disconnected(context_.node);
    }
}

// The stream is aborted, because the operating system would otherwise keep trying to deliver the
// bytes in flight. The next connection repeats them, unless they belong to a former member.
void Link::drop_connection()
{
    if (LinkConnection const* const present = connection();
        present != nullptr && !present->has_ended) {
        present->stream->abort();
    }
    state_ = Down{};
    has_unread_ = false;
    set_connected(false);
}

// If nothing listens where a client's node was, the node is gone, so its asks need not wait.
void Link::on_dialled(std::unique_ptr<Stream> stream, bool is_refused)
{
    if (auto* const dialling = std::get_if<Dialling>(&state_)) {
        has_failed_ = has_failed_ || (is_refused && has_been_up_ && context_.is_on_client());
        dialling->result = std::move(stream);
        task_->poll();
    }
}

void Link::on_accepted(LinkConnection connection, Hello hello)
{
    if (is_open() && hello.attempt >= latest_attempt_) {
        latest_attempt_ = hello.attempt;
        offer_ = Offer{std::move(connection), std::move(hello)};
        task_->poll();
        JANUS_ASSERT(!offer_.has_value()); // otherwise its next bytes would be lost
    }
}

void Link::adopt(LinkConnection connection)
{
    JANUS_ASSERT(context_.is_on_client());
    if (is_up() || std::holds_alternative<Closed>(state_)) {
        return;
    }
    task_.reset();
    redial_.stop();
    drop_connection();
    state_ = Down{std::move(connection)};
    task_ = keep_connected();
}

void Link::on_bytes(std::uint64_t number, std::string_view piece)
{
    LinkConnection* const present = connection();
    if (present == nullptr || present->number != number) {
        return;
    }
    present->reader.add(piece);
    present->has_ended = present->has_ended || piece.empty();
    present->silence = {};
    if (!is_up()) {
        task_->poll();
        return;
    }
    has_unread_ = true;
    if (!piece.empty()) {
        without_contact_ = {};
    }
}

// Silence is counted in heartbeat intervals instead of being read from a clock. However long this
// node was frozen or busy, that time therefore counts as one interval.
void Link::on_heartbeat_due()
{
    JANUS_ASSERT(is_open());
    if (context_.runtime.should_inject(bugs::sends_no_heartbeats)) {
        return;
    }
    if (auto* const up = std::get_if<Up>(&state_)) {
        LinkConnection& working = up->connection;
        working.skips_heartbeat = !working.skips_heartbeat && !context_.is_client_link();
        if (!working.skips_heartbeat) {
            working.stream->write(to_frame(Received{reliable_.received()}));
        }
    }
    if (LinkConnection* const present = connection()) {
        present->silence += heartbeat_interval;
    }
    if (!address_.empty() || context_.serves_client()) {
        without_contact_ += heartbeat_interval;
    }
    if (without_contact_ > silence_limit) {
        on_silence();
    }
    task_->poll();
}

// A client keeps dialling a node that it has never reached, unless messages wait for that node.
void Link::on_silence()
{
    if (context_.is_client_link()) {
        has_failed_ = context_.serves_client() || has_been_up_ || reliable_.end() != 0;
    } else if (!is_reported_down_.exchange(true)) {
        context_.runtime.log().write(
            LogLevel::warning,
            fmt::format("cluster: the link to {} at {} is down: nothing has arrived for {} s. "
                        "Messages to that node wait until the link works again",
                        context_.describe(), address_, silence_limit.seconds()));
    }
}

void Link::redial_if_due()
{
    if (redial_.has_fired()) {
        task_->poll();
    }
}

// -- traffic

LinkConnection* Link::connection() noexcept
{
    if (auto* const up = std::get_if<Up>(&state_)) {
        return &up->connection;
    }
    auto* const handshaking = std::get_if<Handshaking>(&state_);
    return handshaking != nullptr ? &handshaking->connection : nullptr;
}

Stream* Link::stream() const noexcept
{
    auto const* const up = std::get_if<Up>(&state_);
    return up != nullptr ? up->connection.stream.get() : nullptr;
}

std::size_t Link::unread_bytes() const noexcept
{
    auto const* const up = std::get_if<Up>(&state_);
    return up != nullptr ? up->connection.reader.unread_bytes() : 0;
}

std::optional<Frame> Link::next_frame()
{
    while (has_unread_) {
        LinkConnection& working = std::get<Up>(state_).connection;
        std::optional<Frame> const frame = working.reader.next();
        if (frame && is_counted(frame->kind)) [[likely]] {
            reliable_.count_received(*frame);
            if (frame->kind != FrameKind::ack_request) [[likely]] {
                return frame;
            }
            if (!std::exchange(is_ack_requested_, true)) {
                ack_timer_.stop(); // `flush` starts it again with the shorter delay
            }
        } else if (working.reader.failed()) {
            fail("a frame of an impossible length; reconnecting");
        } else if (!frame) {
            has_unread_ = false;
            if (working.has_ended) {
                task_->poll();
            }
        } else if (Option<Received> const ack = frame->as<Received>(); ack.is_none()) {
            context_.reject(Rejected::frame, "a damaged frame");
        } else if (!reliable_.on_ack(ack->count)) {
            fail("an acknowledgement of frames that were never sent");
        }
    }
    return std::nullopt;
}

// Ends the working connection, because the rest of its bytes cannot be trusted.
void Link::fail(std::string_view received)
{
    context_.reject(Rejected::frame, received);
    std::get<Up>(state_).connection.has_ended = true;
    has_unread_ = false;
    task_->poll();
}

void Link::flush()
{
    bool const is_ack_due = ack_timer_.take_fired();
    Stream* const working = stream();
    if (working == nullptr) {
        return;
    }
    if (reliable_.unwritten() != 0 || is_ack_due ||
        reliable_.bytes_to_ack() >= ClusterThresholds::large_write_bytes()) {
        reliable_.flush(*working);
        is_ack_requested_ = false;
        if (ack_timer_.is_running()) {
            ack_timer_.stop(); // it would wake the node with nothing left to acknowledge
        }
    } else if (reliable_.bytes_to_ack() != 0) {
        ack_timer_.start(is_ack_requested_ ? requested_ack_delay : ack_delay);
    }
}

// -- when to write

bool Pacing::try_yield(Cell& cell)
{
    Worker* const worker = this_thread().worker;
    if (worker != nullptr) {
        worker->push_back(cell);
    }
    return worker != nullptr;
}

bool Pacing::try_yield_for_more(Cell& cell, std::size_t unwritten, bool is_awaited)
{
    constexpr std::size_t max_unwritten = std::size_t{128} << 10;
    constexpr Duration max_wait = microseconds(300);
    // The other work may be another peer that waits too, so yields that add nothing are limited. A
    // send gets a few, because it may pass through a group or a route on its way to the peer.
    int const max_idle_yields = is_awaited ? 1 : 3;
    Worker* const worker = this_thread().worker;
    Duration const now = nanoseconds(cell.runtime->elapsed_nanoseconds());
    std::size_t const before = std::exchange(last_unwritten_, unwritten);
    idle_yields_ = unwritten == before ? idle_yields_ + 1 : 0;
    // A stream of sends counts its wait from the last write, so a single send leaves at once.
    if (is_awaited && before == 0) {
        waiting_since_ = now;
    }
    if (worker == nullptr || worker->is_empty() || unwritten >= max_unwritten ||
        now - waiting_since_ > max_wait || idle_yields_ >= max_idle_yields) {
        waiting_since_ = now;
        last_unwritten_ = 0;
        return false;
    }
    return try_yield(cell);
}

void Pacing::expect_input()
{
    if (Worker* const worker = this_thread().worker) {
        worker->expects_input = true;
    }
}

} // namespace janus::detail
