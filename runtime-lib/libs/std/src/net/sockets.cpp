#include <janus/net.hpp>

#include <fmt/format.h>

#include <janus/nursery.hpp>

#include "actor/pledge.hpp"
#include "message/effect_buffer.hpp"
#include "net/acceptor.hpp"
#include "net/socket_body.hpp"

namespace janus {

namespace detail {

namespace {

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
    if (current().effects == nullptr || outbox == nullptr) {
        return outbox ? outbox->send(message) : void();
    }
    std::string framed; // Frame the message now, so that a panic reaches the sender.
    outbox->framing->write(framed, message);
    as_effect(outbox, [framed](Outbox& later) { later.send({.data = framed, .is_framed = true}); });
}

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
    // Wait for the TLS handshake first, so that no actor is spawned for a client that fails it.
    connection->set_reader(&current_cell());
    connection->idle_since = now_milliseconds(current_cell());
    auto handshake =
        until([&] { return connection->stream().unsent() == 0 || connection->has_ended(); },
              deadline_in(10'000));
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
    auto sending = until([&] { return outbox == nullptr || (held.expired() && outbox->is_sent()); },
                         no_deadline);
    co_await sending;
    co_return outbox != nullptr && outbox->is_open();
}

} // namespace

} // namespace detail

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
    detail::send_to(outbox_, {data.view(), false});
}

void NetSocket::send_event(String const& name, String const& data, String const& id) const
{
    detail::send_to(outbox_, {data.view(), true, name.view(), id.view()});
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
