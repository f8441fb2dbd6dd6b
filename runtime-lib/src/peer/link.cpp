#include "peer/link.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "peer/peer.hpp"
#include "peer/peers.hpp"
#include "wire/message_types.hpp"

namespace janus::detail {

namespace {

// The backoff between attempts stays short, because calls wait while the link is down.
constexpr Duration min_redial_delay = milliseconds(50);
constexpr Duration max_redial_delay = milliseconds(500);
// An acknowledgement waits this long for other frames with which it can share a write.
constexpr Duration ack_delay = milliseconds(5);

bool is_silent(LinkConnection const& connection)
{
    return connection.silence > Link::silence_limit;
}

} // namespace

Link::Link(PeerContext const& context, ReliableLink& reliable)
    : context_(context), reliable_(reliable), redial_(context.cell), ack_timer_(context.cell)
{}

// -- the protocol

// Only the node with the smaller id dials, so that two nodes never dial each other.
PolledTask<> Link::keep_connected()
{
    for (Duration first_delay{};; first_delay = min_redial_delay) {
        PolledTask<> dialling = dial_until_up(first_delay);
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

PolledTask<> Link::dial_until_up(Duration delay)
{
    co_await until([&] { return !address_.empty(); });
    for (;; delay = std::clamp(delay * 2, min_redial_delay, max_redial_delay)) {
        if (delay != Duration()) {
            redial_.start(delay);
            co_await until([&] { return redial_.take_fired(); });
        }
        PolledTask<bool> attempt = dial();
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
    context_.peers.net().connect(address_, [handle](std::unique_ptr<Stream> made, bool) {
        handle.post([made = std::move(made)](Peer& peer) mutable {
            peer.link().on_dialled(std::move(made));
        });
    });
    co_await until([&] { return dialling.result.has_value(); });
    std::unique_ptr<Stream> stream = *std::move(dialling.result);
    if (stream == nullptr) {
        co_return false;
    }

    std::uint64_t const number = context_.peers.new_number();
    stream->write(to_frame(own_hello(number)));
    stream->read([handle, number](std::string_view piece) { post_bytes(handle, number, piece); });
    LinkConnection& fresh = state_.emplace<Handshaking>().connection;
    fresh.stream = std::move(stream);
    fresh.number = number;
    co_await until([&] { return fresh.reader.is_ready() || fresh.has_ended || is_silent(fresh); });
    if (!fresh.reader.is_ready()) {
        co_return false;
    }

    std::optional<Frame> const first = fresh.reader.next();
    Option<Hello> const hello = first ? first->as<Hello>() : Option<Hello>();
    co_return is_expected(hello) && resume(std::move(fresh), *hello);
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
            .types = message_type_digest(context_.runtime.types)};
}

// Checks the reply to this node's handshake, and logs why it is refused.
bool Link::is_expected(Option<Hello> const& hello) const
{
    std::string reason = hello ? version_conflict(*hello) : "";
    if (reason.empty() && (hello.is_none() || hello->node != context_.node ||
                           hello->cluster.view() != context_.peers.cluster())) {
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
    if (hello.types != message_type_digest(context_.runtime.types) &&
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
        if (address_.empty()) {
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
    redial_.stop();
    ack_timer_.stop();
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
}

void Link::on_dialled(std::unique_ptr<Stream> stream)
{
    if (auto* const dialling = std::get_if<Dialling>(&state_)) {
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
    if (context_.runtime.should_inject(PlantedBug::sends_no_heartbeats)) {
        return;
    }
    if (Stream* const working = stream()) {
        working->write(to_frame(Received{reliable_.received()}));
    }
    if (LinkConnection* const present = connection()) {
        present->silence += heartbeat_interval;
    }
    if (!address_.empty()) {
        without_contact_ += heartbeat_interval;
    }
    if (without_contact_ > silence_limit && !is_reported_down_.exchange(true)) {
        context_.runtime.log().write(
            LogLevel::warning,
            fmt::format("cluster: the link to {} at {} is down: nothing has arrived for {} s. "
                        "Messages to that node wait until the link works again",
                        context_.describe(), address_, silence_limit.seconds()));
    }
    task_->poll();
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

std::optional<Frame> Link::next_frame()
{
    while (has_unread_) {
        LinkConnection& working = std::get<Up>(state_).connection;
        std::optional<Frame> const frame = working.reader.next();
        if (frame && is_counted(frame->kind)) [[likely]] {
            reliable_.count_received(*frame);
            return frame;
        }
        if (working.reader.failed()) {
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
    if (reliable_.unwritten() != 0 || is_ack_due || reliable_.bytes_to_ack() >= large_write) {
        reliable_.flush(*working);
    } else if (reliable_.bytes_to_ack() != 0) {
        ack_timer_.start(ack_delay);
    }
}

} // namespace janus::detail
