// The cell of a socket, which turns incoming bytes into events for its owner under flow control,
// and the functions of <janus/net.hpp> that open sockets and send on them.
#include "net/sockets.hpp"

#include <fmt/format.h>

#include <janus/detail/wire/wire_message.hpp>
#include <janus/net.hpp>
#include <janus/nursery.hpp>

#include "actor/cold_state.hpp"
#include "actor/pledge.hpp"
#include "actor/signals.hpp"
#include "message/delivery.hpp"
#include "message/effect_buffer.hpp"
#include "message/mailbox/backpressure.hpp"
#include "net/network.hpp"
#include "task/shared_budget.hpp"

janus::WireMessage const janus::type_info<janus::NetEvent>::wire = wire_message<NetEvent>();

namespace janus::detail {

namespace {

// -- the cell of a socket

constexpr ActorKind socket_kind{"socket", MailboxLimits()};

// The flow-control window, which counts the events that the owner has not acknowledged yet.
struct Window {
    static constexpr std::size_t max_events = 16;
    static constexpr std::size_t max_bytes = Connection::chunk_size;

    bool is_full() const { return events >= max_events || bytes >= max_bytes; }

    Cell& socket;
    std::atomic<std::size_t> events{0};
    std::atomic<std::size_t> bytes{0};
    std::atomic<bool> is_watched{false};
    // Is true while a lost event must close the socket, and false once the socket has ended.
    std::atomic<bool> reports_loss{false};
    std::atomic<bool> has_lost_event{false};
};

// Counts one event in the window until the owner has handled it, and then deletes itself.
class Acknowledgement final : public ReplyListener, public Pooled {
public:
    Acknowledgement(std::shared_ptr<Window> window, Envelope& event)
        : window_(std::move(window)), bytes_(event.weight * weight_unit)
    {
        ++window_->events;
        window_->bytes += bytes_;
        begin_sending(*slot_, /*owners=*/2);
        slot_->listener = this;
        slot_->deadline = no_deadline;
        event.slot =
            reinterpret_cast<std::uintptr_t>(static_cast<ReplySlot*>(slot_)) | acknowledgement_flag;
    }

    void answered() noexcept override
    {
        window_->bytes -= bytes_;
        --window_->events;
        bool const is_loss = window_->reports_loss && is_event_lost();
        if (is_loss) {
            window_->has_lost_event = true;
        }
        if (is_loss || window_->is_watched) {
            wake(window_->socket);
        }
        drop_owner(*slot_);
        delete this;
    }

private:
    // `Unhandled` is not a loss, because an owner handles only the events that it cares about.
    bool is_event_lost() const
    {
        auto const& result = *slot_->result;
        return result.is_error() && which(result.error()) != AskError::Case::Unhandled;
    }

    std::shared_ptr<Window> const window_;
    std::size_t const bytes_;
    ReplySlotOf<void>* const slot_ = new ReplySlotOf<void>;
};

// The cell of a socket parses incoming bytes into events, no faster than the owner handles them,
// and writes the outbox. It ends when the connection or the owner ends.
class SocketBody final : public SignalBody {
public:
    SocketBody(Cell& cell, std::shared_ptr<Connection> connection, std::shared_ptr<Outbox> outbox)
        : SignalBody(cell), connection_(std::move(connection)), outbox_(std::move(outbox)),
          window_(new Window{cell})
    {
        cell.kind.store(&socket_kind, std::memory_order_relaxed);
        connection_->set_reader(&cell);
        network_.add_socket(address_of(cell));
        network_.runtime.get<NetMetrics>().sockets.add(1);
    }
    ~SocketBody() override
    {
        window_->is_watched = false;
        window_->reports_loss = false;
        connection_->set_reader(nullptr);
        outbox_->detach();
        network_.remove_socket(address_of(cell()));
        network_.runtime.get<NetMetrics>().sockets.add(-1);
    }

    // `owner` is the null address if the accept function has failed.
    void set_owner(Address owner, bool ends_with_socket)
    {
        owner_ = owner;
        stops_owner_ = ends_with_socket;
        if (ends_with_socket) {
            served_.emplace(network_.runtime.get<ServedClients>(), owner_, connection_->client());
        }
        stage_ = Stage::open;
        last_activity_ = now();
        check_idle_and_ping();
        // A grain outlives its activations, so it is not monitored. It keeps the socket for as long
        // as it handles every event, on whichever node.
        if (owner_.is_grain()) {
            window_->reports_loss = true;
        } else {
            post_signal_about(owner_, Signal::Kind::monitor, address_of(cell()), monitor_);
        }
    }

    std::string_view name() const noexcept override { return "socket"; }
    Turn begin() override { return Turn::continues; }

    Turn handle(std::unique_ptr<Signal> signal) override
    {
        using Kind = Signal::Kind;
        if (signal->to.generation != address_of(cell()).generation) {
            refuse_signal(*signal);
        } else if (signal->kind == Kind::call) {
            signal->work->run(cell());
        } else if (signal->kind == Kind::monitor) {
            cold_state_of(cell()).monitors.emplace(signal->monitor, signal->from);
        } else if (signal->kind == Kind::down) {
            owner_has_ended(signal->reason);
        } else if (signal->kind == Kind::halt) {
            deliver_closed({"shutdown", going_away}, cell().runtime->shutdown_milliseconds() / 5);
        } else if (signal->kind == Kind::stop || signal->kind == Kind::kill) {
            outbox_->close({"shutdown", going_away});
            return end_incarnation(cell(), {});
        }
        return Turn::continues;
    }

    bool has_work() noexcept override
    {
        return outbox_->is_due() || timer_.fired || can_read() || has_owner_failed() ||
               (stage_ == Stage::closing && window_->events == 0) ||
               (stage_ == Stage::lingering && is_at_end_ && connection_->stream().unsent() == 0);
    }

    // Reads input, writes the outbox, and moves to the next Stage if the present one is over.
    Turn work() override
    {
        if (has_owner_failed()) {
            deliver_closed({"the owner failed to handle an event", internal_error});
        }
        if (stage_ != Stage::unowned) {
            read();
        }
        bool const timer_fired = timer_.fired.exchange(false);
        if (stage_ == Stage::lingering) {
            outbox_->flush();
            return try_finish_lingering(timer_fired) ? end_incarnation(cell(), {}) : yield_if_due();
        }
        std::optional<NetEvent::Closed> const closed = outbox_->flush();
        if (stage_ == Stage::closing && (timer_fired || window_->events == 0)) {
            linger();
        } else if (closed) {
            deliver_closed(*closed);
        } else if (is_at_end_ && !connection_->stream().failure().empty()) {
            deliver_closed({connection_->stream().failure(), abnormal_closure});
        } else if (is_at_end_ && !outbox_->is_open()) {
            deliver_closed({"closed", normal_closure});
        } else if (timer_fired && stage_ == Stage::open) {
            check_idle_and_ping();
        }
        return yield_if_due();
    }

private:
    enum class Stage : std::uint8_t {
        unowned,
        open,
        closing,  // waiting for the owner to handle `Closed`
        lingering // discarding input, because a close with unread input could lose our last output
    };
    // Limits the wait for the owner to handle `Closed`, and for a lingering peer that reads
    // nothing.
    static constexpr std::int64_t close_timeout_ms = 30'000;
    // A lingering socket checks the progress of its peer at this interval.
    static constexpr std::int64_t linger_check_ms = 1'000;
    // `read` returns after this many steps, so that the cell can yield and handle its signals.
    static constexpr int max_read_steps = 64;
    // An incomplete message of at most this size is not charged to the node's memory limit.
    static constexpr std::size_t max_uncharged_bytes = 1'024;
    // A longer idle timeout is as good as none, and could overflow a deadline.
    static constexpr std::int64_t max_idle_timeout_ms = std::int64_t{1} << 40;

    std::int64_t now() const { return now_milliseconds(cell()); }
    void set_timer(Deadline due)
    {
        disarm(timer_);
        arm(timer_, cell(), due);
    }

    // Yields when the turn's budget is spent, so that a busy client cannot monopolize the worker.
    Turn yield_if_due()
    {
        Worker* const worker = current().worker;
        if (spend_message(cell()) || worker == nullptr) {
            return Turn::continues;
        }
        release_waiting(cell());
        worker->push_back(cell());
        return Turn::over;
    }

    bool has_owner_failed() const { return stage_ == Stage::open && window_->has_lost_event; }

    bool can_read() const
    {
        return stage_ != Stage::unowned && !is_at_end_ &&
               (has_unread_ || connection_->has_input()) &&
               (stage_ != Stage::open || !window_->is_full());
    }

    // Passes the input to the framing, one message at a time, until the window is full. Once the
    // socket is no longer open, the input is discarded.
    void read()
    {
        for (int steps = max_read_steps; steps > 0 && can_read(); --steps) {
            bool const has_more = has_unread_ || connection_->fetch();
            std::string_view const bytes = connection_->unread();
            Framing::Step step{bytes.size()};
            if (stage_ != Stage::open || (!has_more && !connection_->failure().empty())) {
                is_at_end_ = !has_more;
            } else if (!has_more || !bytes.empty()) {
                last_activity_ = cell().runtime->coarse_milliseconds();
                step =
                    has_more ? outbox_->framing->read(bytes) : outbox_->framing->read_last(bytes);
            }
            connection_->consume(step.used);
            has_unread_ = step.used != 0 && step.used != bytes.size();
            if (!step.reply.empty()) {
                outbox_->send_reply(step.reply);
            }
            if (step.is_pong) {
                outbox_->on_pong();
            }
            if (step.event) {
                on_event(*std::move(step.event));
            }
        }
        hold_unfinished();
        window_->is_watched = stage_ != Stage::open || window_->is_full();
    }

    // Charges an incomplete message to the node's memory limit. Complete messages that wait for the
    // owner and small messages are not charged.
    void hold_unfinished()
    {
        constexpr std::size_t max_total_bytes = std::size_t{128} << 20; // for all sockets of a node
        std::size_t const bytes =
            outbox_->framing->unfinished() + (has_unread_ ? 0 : connection_->unread().size());
        if (stage_ != Stage::open || bytes <= max_uncharged_bytes) {
            return;
        }
        if (!unfinished_) {
            unfinished_.emplace(network_, network_.unfinished, connection_->client(),
                                [own = address_of(cell())] {
                                    post_call(own, make_call([](Cell& socket) {
                                                  static_cast<SocketBody&>(*socket.body).evict();
                                              }));
                                });
        }
        if (!unfinished_->try_resize(bytes, SharedLimit::unfinished_messages, max_total_bytes)) {
            evict();
        }
    }

    void evict() { deliver_closed({"too many unfinished messages", try_again_later}); }

    void drop_unfinished()
    {
        unfinished_.reset();
        outbox_->framing->drop_unfinished();
        connection_->consume(connection_->unread().size());
        has_unread_ = false;
    }

    void on_event(NetEvent event)
    {
        outbox_->on_message_received();
        unfinished_.reset();
        is_at_end_ = which(event) == NetEvent::Case::Eof;
        if (which(event) == NetEvent::Case::Closed) {
            deliver_closed(as<NetEvent::Closed>(event));
        } else if (is_at_end_ && !outbox_->settings.half_open) {
            deliver_closed({"closed", normal_closure});
        } else {
            if (!is_at_end_) {
                cell().runtime->get<NetMetrics>().socket_messages.increment("received");
            }
            deliver_event(std::move(event));
        }
    }

    void deliver_event(NetEvent event)
    {
        Envelope* const envelope = make_envelope<NetEvent>(std::move(event));
        new Acknowledgement(window_, *envelope);
        post_unlimited(owner_, envelope);
    }

    // Closes an idle socket or sends a ping, and sets the timer. The peer does not count as idle
    // while the full window keeps us from reading, or while it reads a backlog that delays our
    // ping.
    void check_idle_and_ping()
    {
        auto const& settings = outbox_->settings;
        Outbox::Backlog const backlog =
            settings.ping > 0 ? outbox_->check_backlog() : Outbox::Backlog::none;
        if (window_->is_full() || backlog == Outbox::Backlog::draining) {
            last_activity_ = now();
        }
        Deadline due = no_deadline;
        if (settings.idle > 0) {
            due = last_activity_ + std::min<std::int64_t>(settings.idle, max_idle_timeout_ms) +
                  (backlog == Outbox::Backlog::stalled ? 0 : reading_time_ms());
        }
        if (now() >= due) {
            return deliver_closed({"idle", going_away});
        }
        if (settings.ping > 0) {
            bool const pings = now() - last_activity_ >= settings.ping;
            if (pings) {
                outbox_->send_ping();
            }
            due = std::min(due, (pings ? now() : last_activity_) + settings.ping);
        }
        if (due != no_deadline) {
            set_timer(due);
        }
    }

    // Returns the extra time for a pong. A proxy or the peer's operating system may have buffered
    // the data ahead of our ping, so that we cannot see the peer's progress in reading that data.
    std::int64_t reading_time_ms() const
    {
        constexpr std::size_t max_chunks = 16; // a dead peer behind a proxy must be noticed too
        std::size_t const chunks = outbox_->unconfirmed_bytes() / Connection::chunk_size;
        return static_cast<std::int64_t>(std::min(chunks, max_chunks)) * outbox_->settings.ping;
    }

    void deliver_closed(NetEvent::Closed reason, std::int64_t time = close_timeout_ms)
    {
        if (stage_ != Stage::open) {
            return;
        }
        stage_ = Stage::closing;
        drop_unfinished();
        window_->is_watched = true;
        reason_ = reason;
        if (reason.code == abnormal_closure) {
            outbox_->close(reason);
        }
        reason.reason = reason.reason.is_empty() ? "closed" : reason.reason;
        deliver_event({std::move(reason)});
        set_timer(now() + time);
    }

    void owner_has_ended(ExitReason const& how)
    {
        // `noproc` is not a failure, because an owner that ended before the monitor was set up has
        // most likely just finished its work.
        bool const has_failed = owner_.cell == nullptr ||
                                (how.is_abnormal() && how != ExitReason{ExitReason::noproc{}});
        if (stage_ == Stage::open) {
            reason_ = {{}, has_failed ? internal_error : normal_closure};
        }
        stops_owner_ = false;
        if (stage_ != Stage::lingering) {
            linger();
        }
    }

    void linger()
    {
        stage_ = Stage::lingering;
        drop_unfinished();
        outbox_->close(reason_);
        if (!owner_.is_grain()) {
            post_signal_about(owner_, Signal::Kind::demonitor, address_of(cell()), monitor_);
        }
        if (stops_owner_) {
            request_stop(owner_, {});
        }
        last_activity_ = now();
        set_timer(now() + linger_check_ms);
    }

    // Returns true if the socket can end, and otherwise keeps the timer running. Lingering
    // continues as long as the peer makes progress in reading. Input that arrived after the close
    // would reset the connection, and discard what the operating system has buffered.
    bool try_finish_lingering(bool timer_fired)
    {
        if (is_at_end_ &&
            (connection_->stream().unsent() == 0 || !connection_->failure().empty())) {
            return true;
        }
        if (!timer_fired) {
            return false;
        }
        std::size_t const backlog = connection_->backlog();
        last_activity_ = std::exchange(backlog_, backlog) != backlog ? now() : last_activity_;
        set_timer(now() + linger_check_ms);
        return now() - last_activity_ >= (backlog == 0 ? linger_check_ms : close_timeout_ms);
    }

    Network& network_ = Network::of_this_node();
    std::shared_ptr<Connection> const connection_;
    std::shared_ptr<Outbox> const outbox_;
    std::shared_ptr<Window> const window_;
    std::uint64_t const monitor_ = cell().runtime->new_monitor();
    Address owner_;
    Stage stage_ = Stage::unowned;
    bool stops_owner_ = false;
    bool has_unread_ = true; // whether the unread bytes may hold a complete message
    bool is_at_end_ = false; // whether the input has ended
    std::int64_t last_activity_ = 0;
    std::size_t backlog_ = 0; // at the last check while lingering
    std::optional<MessageMemory> unfinished_;
    std::optional<ServedClients::Entry> served_; // for an owner that serves only this client
    NetEvent::Closed reason_;
    Timer timer_;
};

} // namespace

Task<NetSocket> open_socket(std::shared_ptr<Connection> connection,
                            std::unique_ptr<Framing> framing, SocketSettings settings,
                            NetAccept accept)
{
    Runtime& runtime = *current_cell().runtime;
    Cell& cell = open_cell(runtime);
    Address const own = address_of(cell);
    auto const outbox = std::make_shared<Outbox>(connection, std::move(framing), settings, own,
                                                 Network::of_this_node().next_flusher());
    cell.body = new SocketBody(cell, std::move(connection), outbox);
    runtime.ready(cell);

    Address owner;
    AtExit const hand_over(nullptr, [&](void*) {
        // An actor that was spawned for one client must stop with the socket, or it would leak.
        // Such an actor has a later number than the socket; the subtraction allows for a
        // wrap-around.
        bool const is_new = owner.cell != nullptr && !owner.is_grain() &&
                            owner.cell->owner == Owner::none &&
                            static_cast<std::int32_t>(owner.number - own.number) > 0;
        post_call(own, make_call([owner, ends = is_new && settings.was_accepted](Cell& socket) {
                      static_cast<SocketBody&>(*socket.body).set_owner(owner, ends);
                  }));
    });
    auto accepting = accept(NetSocket(outbox));
    Result<ActorRef<NetEvent>, Error> const accepted = co_await accepting;
    if (accepted.is_error()) {
        throw EscapedError(accepted.error(), accepted.where());
    }
    owner = accepted->address();
    co_return NetSocket(outbox);
}

// -- sending, listening and connecting

namespace {

// Runs `work` on the outbox at once, or in a grain after the turn's commit.
template <class F> void as_effect(std::shared_ptr<Outbox> const& outbox, F work)
{
    if (EffectBuffer* const effects = current().effects; effects != nullptr && outbox) {
        effects->hold_sending(*new AfterCommit([outbox, work] { work(*outbox); }));
    } else if (outbox) {
        work(*outbox);
    }
}

void send_to(std::shared_ptr<Outbox> const& outbox, Outgoing const& message)
{
    if (outbox == nullptr) {
        return;
    }
    if (current().effects == nullptr) {
        outbox->send(message);
        return;
    }
    std::string framed; // Frame the message now, so that a panic reaches the sender.
    outbox->framing->write(framed, message);
    as_effect(outbox, [framed](Outbox& later) { later.send({.data = framed, .is_framed = true}); });
}

// What the tasks of one port share. The port closes when the last of them ends.
struct Listening {
    ~Listening() { acceptor->stop(); }

    std::shared_ptr<Acceptor> acceptor;
    NetAccept accept;
    NetFraming framing;
    std::int64_t max_message;
    SocketSettings settings;
};

Task<> accept_connection(std::shared_ptr<Listening const> port,
                         std::shared_ptr<Connection> connection)
{
    constexpr std::int64_t handshake_timeout_ms = 10'000;
    // Wait for the TLS handshake first, so that no actor is spawned for a client that fails it.
    connection->set_reader(&current_cell());
    connection->idle_since = now_milliseconds(current_cell());
    auto handshake =
        until([&] { return connection->stream().unsent() == 0 || connection->has_ended(); },
              deadline_in(handshake_timeout_ms));
    co_await handshake;
    if (connection->stream().unsent() != 0) {
        co_return;
    }
    connection->idle_since = now_milliseconds(current_cell()) + Connection::stall_timeout_ms;
    try {
        auto opening = open_socket(connection, make_framing(port->framing, port->max_message),
                                   port->settings, port->accept);
        co_await opening;
    } catch (Cancelled const&) {
    } catch (...) {
        report_failure(fmt::format("net: the accept function for {}", connection->address().view()),
                       std::current_exception());
    }
}

Task<> accept_loop(std::shared_ptr<Listening const> port)
{
    Nursery const connection_tasks = open_nursery();
    BlockExit exit;
    try {
        for (;;) {
            auto waiting = port->acceptor->next();
            std::shared_ptr<Connection> const connection = co_await waiting;
            if (connection == nullptr) {
                break;
            }
            connection_tasks.spawn_sharing(
                [port, connection] { return accept_connection(port, connection); });
        }
    } catch (Cancelled const&) {
        connection_tasks.cancel();
    }
    auto closing = connection_tasks.close(exit);
    co_await closing;
}

Task<NetListener> listen_with(std::function<Listening*()> open)
{
    std::shared_ptr<Listening const> const port(open());
    // Report an invalid framing now instead of at the first connection.
    make_framing(port->framing, 0);
    spawn_sharing_task([port] { return accept_loop(port); });
    co_return NetListener(port->acceptor);
}

Task<NetSocket> connect_to(Destination to, NetFraming framing, std::int64_t max_message,
                           SocketSettings settings, NetAccept accept, std::int64_t timeout)
{
    require(Pledge::net_connect);
    std::unique_ptr<Framing> frames = make_framing(framing, max_message);
    auto dialling = Network::of_this_node().dial(to, deadline_in(timeout));
    std::shared_ptr<Connection> const connection = co_await dialling;
    auto opening = open_socket(connection, std::move(frames), settings, accept);
    NetSocket const socket = co_await opening;
    co_return socket;
}

// Returns a token that expires, and wakes the caller, once the effects that a grain's task has made
// so far are released or dropped. For any other caller it has already expired.
std::weak_ptr<Cell> mark_effects_of_task()
{
    EffectBuffer* const effects = current().effects;
    if (effects == nullptr || effects->task == nullptr) {
        return {};
    }
    std::shared_ptr<Cell> const token(&current_cell(), [](Cell* task) { wake(*task); });
    effects->hold_sending(*new AfterCommit([token] {}));
    return token;
}

Task<bool> flushed(std::shared_ptr<Outbox> outbox)
{
    std::weak_ptr<Cell> const held = mark_effects_of_task();
    auto sending = until(
        [&] { return outbox == nullptr || (held.expired() && outbox->poll_sent()); }, no_deadline);
    co_await sending;
    co_return outbox != nullptr && outbox->is_open();
}

} // namespace

} // namespace janus::detail

namespace janus {

// -- the public functions

String NetError::message() const
{
    return which(*this) == Case::Failed ? as<Failed>(*this).message : String(case_name(*this));
}

void NetSocket::send(String const& text) const
{
    detail::send_to(outbox_, {text.view()});
}

void NetSocket::send(Bytes const& data) const
{
    detail::send_to(outbox_, {data.view(), /*is_text=*/false});
}

void NetSocket::send_event(String const& name, String const& data, String const& id) const
{
    detail::send_to(outbox_, {data.view(), /*is_text=*/true, name.view(), id.view()});
}

Task<bool> NetSocket::flush() const
{
    return detail::flushed(outbox_);
}

void NetSocket::close(std::int64_t code, String const& reason) const
{
    detail::as_effect(outbox_, [=](detail::Outbox& outbox) { outbox.close({reason, code}); });
}

void NetSocket::finish() const
{
    detail::as_effect(outbox_, [](detail::Outbox& outbox) { outbox.finish(); });
}

void NetSocket::abort() const
{
    detail::as_effect(outbox_, [](detail::Outbox& outbox) {
        outbox.abort({"aborted", detail::abnormal_closure});
    });
}

bool NetSocket::is_open() const
{
    return outbox_ && outbox_->is_open();
}

String NetSocket::address() const
{
    return outbox_ ? outbox_->address : String();
}

String NetSocket::protocol() const
{
    return outbox_ ? outbox_->settings.protocol : String();
}

std::int64_t NetListener::port() const
{
    return acceptor_ ? acceptor_->port() : 0;
}

void NetListener::stop() const
{
    if (acceptor_) {
        acceptor_->stop();
    }
}

String NetListener::to_text() const
{
    return fmt::format("Listener({})", port());
}

NetTask<NetListener> net_listen(std::int64_t port, NetAccept accept, NetListenOptions options)
{
    return detail::as_result(detail::listen_with([=] {
        return new detail::Listening{
            detail::Acceptor::open(port, options.address, options.tls, options.max_connections),
            accept,
            options.framing,
            options.max_message,
            {.slow = options.slow,
             .outbox = options.outbox,
             .idle = options.idle.millis(),
             .half_open = options.half_open,
             .was_accepted = true}};
    }));
}

NetTask<NetSocket> net_connect(String host, std::int64_t port, NetAccept accept,
                               NetConnectOptions options)
{
    detail::SocketSettings const settings{.slow = options.slow,
                                          .outbox = options.outbox,
                                          .idle = options.idle.millis(),
                                          .half_open = options.half_open};
    return detail::as_result(detail::connect_to({host.to_std(), port, options.tls.to_std()},
                                                options.framing, options.max_message, settings,
                                                std::move(accept), options.timeout.millis()));
}

} // namespace janus
