#include "peer/client_rules.hpp"

#include <fmt/format.h>

#include "peer/peer.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

namespace {

// Asks are refused much earlier, but a plain message can carry calls too.
constexpr std::size_t max_client_entries = 4 * max_client_requests;

bool is_actor_of_client(PeerContext const& context, ActorName const& name)
{
    return name.type.is_empty() && name.node == context.peers.clients().client_in(context.cell);
}

// An `exit` affects only an actor that has linked itself to the client's actor.
bool may_client_signal(PeerContext const& context, SignalFrame const& signal)
{
    using What = SignalFrame::What;
    auto const what = static_cast<What>(signal.what);
    return is_actor_of_client(context, signal.from) &&
           (what == What::monitor || what == What::demonitor || what == What::down ||
            what == What::unlink || what == What::exit);
}

} // namespace

std::size_t weight_of_request(String const& type, Bytes const& key)
{
    return 1 + (type.view().size() + key.view().size()) / (max_client_bytes / max_client_entries);
}

bool may_client_send(PeerContext const& context, Frame const& frame)
{
    switch (frame.kind) {
    case FrameKind::message:
    case FrameKind::reply:
    case FrameKind::cancel:
    case FrameKind::withdrawal:
    case FrameKind::call_check:
    case FrameKind::watch:
    case FrameKind::ended:
    case FrameKind::client_locate:
    case FrameKind::client_release:
    case FrameKind::client_describe:
    case FrameKind::client_find:
        return true;
    case FrameKind::signal: {
        Option<SignalFrame> const signal = frame.as<SignalFrame>();
        return signal.is_some() && may_client_signal(context, *signal);
    }
    case FrameKind::mailbox: {
        Option<MailboxFrame> const report = frame.as<MailboxFrame>();
        return report.is_some() && is_actor_of_client(context, report->actor);
    }
    default:
        return false;
    }
}

// A higher component gives its requests names that begin with `@Client` to allow them here.
bool may_client_send(MessageHead const& head, WireMessage const* type)
{
    return !head.is_transferred &&
           (type == nullptr || !type->payload.is_for_runtime || type->name == "@KeyedCall" ||
            type->name.starts_with("@Client"));
}

void drop_client(PeerContext const& context, std::string_view what)
{
    context.peers.rejections().add(Rejected::client,
                                   fmt::format("a client is dropped, because it sends {}", what));
    context.handle.peer->link().give_up();
}

void enforce_client_limits(Peer& peer)
{
    PeerContext const& context = peer.context();
    Peer::Open const open = peer.open();
    if (open.bytes > max_client_bytes) {
        drop_client(context, "no acknowledgements for 128 MiB of messages and replies");
    } else if (peer.link().unread_bytes() > max_client_bytes) {
        drop_client(context, "more than 128 MiB without waiting for acknowledgements");
    } else if (context.references.open_requests() + open.watched +
                   peer.calls().withdrawals().received_count() +
                   peer.backpressure().full_mailbox_count() >
               max_client_entries) {
        drop_client(context, "too many calls, monitors and reports that stay open");
    }
}

bool try_refuse_on_client(PeerContext const& context, Signal const& signal)
{
    using Kind = Signal::Kind;
    if (signal.kind != Kind::link && signal.kind != Kind::stop && signal.kind != Kind::kill) {
        return false;
    }
    context.runtime.log().write(LogLevel::error,
                                "a client cannot stop, kill or link to an actor on a node; send "
                                "the actor a message, or monitor it");
    if (signal.kind == Kind::link) {
        post_signal_about(signal.from, Kind::exit, signal.to, 0, not_on_client());
    }
    return true;
}

} // namespace janus::detail
