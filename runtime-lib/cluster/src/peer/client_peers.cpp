// ClientSlots reuses peers for one client after another. The rules after it treat every client as
// untrusted.

#include "peer/client_peers.hpp"

#include <algorithm>
#include <utility>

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

// -- the slots for clients

// Everything is posted to a peer under the lock, so that the peer cannot have passed to another
// client by the time that it runs the work.
std::optional<PeerHandle> ClientSlots::accept(Hello const& hello, LinkConnection& connection)
{
    LockGuard const guard(lock_);
    Slot* slot = find(hello.node);
    std::uint64_t const known_link = slot != nullptr ? slot->link : 0;
    if (hello.link < known_link || (hello.resumes && hello.link != known_link)) {
        return std::nullopt;
    }
    if (known_link != 0 && known_link != hello.link) {
        slot->entry->handle.post([](Peer& peer) { peer.lost(); }); // the client has given it up
        slot = nullptr;
    }
    slot = slot != nullptr ? slot : add(hello.node);
    if (slot == nullptr) {
        return std::nullopt;
    }
    slot->link = hello.link;
    slot->entry->handle.post([moved = std::move(connection), copy = hello](Peer& peer) mutable {
        peer.link().on_accepted(std::move(moved), std::move(copy));
    });
    return slot->entry->handle;
}

bool ClientSlots::is_full() const
{
    LockGuard const guard(lock_);
    return slots_.size() >= max_clients;
}

Address ClientSlots::find_actor(NodeId client, std::uint32_t number, bool expects_client)
{
    LockGuard const guard(lock_);
    Slot const* slot = find(client);
    // Links that nothing may ever connect to must leave capacity for real clients.
    if (slot == nullptr && expects_client && slots_.size() < max_clients / 2) {
        slot = add(client);
    }
    return slot != nullptr ? Address{slot->entry->handle.cell, slot->generation, number}
                           : Address{};
}

NodeId ClientSlots::client_of(Address actor) const
{
    LockGuard const guard(lock_);
    auto const found = slots_.find(actor.cell);
    bool const is_current = found != slots_.end() && found->second.generation == actor.generation;
    return is_current ? found->second.client : 0;
}

NodeId ClientSlots::client_in(Cell const& peer) const
{
    LockGuard const guard(lock_);
    auto const found = slots_.find(&peer);
    return found != slots_.end() ? found->second.client : 0;
}

void ClientSlots::release(Cell const& peer)
{
    LockGuard const guard(lock_);
    auto const released = slots_.extract(&peer);
    if (released.empty()) {
        return;
    }
    // The client may already have a newer link.
    if (auto const cell = cells_.find(released.mapped().client);
        cell != cells_.end() && cell->second == &peer) {
        cells_.erase(cell);
    }
    free_.push_back(released.mapped().entry);
}

void ClientSlots::clear()
{
    LockGuard const guard(lock_);
    slots_.clear();
    cells_.clear();
    free_.clear();
}

ClientSlots::Slot* ClientSlots::find(NodeId client)
{
    auto const cell = cells_.find(client);
    return cell != cells_.end() ? &slots_.at(cell->second) : nullptr;
}

ClientSlots::Slot* ClientSlots::add(NodeId client)
{
    if (slots_.size() >= max_clients) {
        return nullptr;
    }
    PeerDirectory::Entry const& entry = take_free_peer();
    // The result is neither the generation of a peer nor that of a grain.
    last_generation_ = last_generation_ % (grain_generation - 1) + 1;
    Cell* const cell = entry.handle.cell;
    cells_[client] = cell;
    entry.handle.post([](Peer& peer) { peer.begin_next_client(); });
    return &slots_.emplace(cell, Slot{&entry, client, last_generation_}).first->second;
}

// A peer is not reused while the program holds a `Reply` of its last client, because that reply
// would go to the next client.
PeerDirectory::Entry const& ClientSlots::take_free_peer()
{
    constexpr std::size_t max_candidates = 8; // keeps the search short if many replies are held
    for (std::size_t left = std::min(free_.size(), max_candidates); left > 0; --left) {
        PeerDirectory::Entry const* const entry = free_.front();
        free_.pop_front();
        if (entry->references.open_requests() == 0) {
            entry->handle.cell->phase.store(Phase::running); // see `is_node_lost`
            return *entry;
        }
        free_.push_back(entry);
    }
    return directory_.of(client_id_bit | ++peer_count_);
}

// -- the rules for clients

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
