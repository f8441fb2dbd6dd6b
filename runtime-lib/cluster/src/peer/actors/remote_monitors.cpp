// ExportedActors and RemoteLiveness are the two sides of the reports that an actor has ended.
// RemoteMonitors translates between local signals and SignalFrames.

#include "peer/actors/remote_monitors.hpp"

#include <algorithm>

#include "peer/cluster_bugs.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

bool has_ended_for_good(Address actor) noexcept
{
    Cell const* const cell = actor.cell;
    if (cell == nullptr) {
        return true;
    }
    bool const is_closed = (cell->inbox.load() & closed) != 0;
    bool const may_restart =
        cell->owner.load() == Owner::supervisor && cell->phase.load() != Phase::dead;
    return (is_closed && !may_restart) || cell->generation.load() != actor.generation;
}

// -- the local actors that other nodes know

ExportedActors::Entry& ExportedActors::entry_for(Address actor)
{
    if (actors_.size() >= next_sweep_) {
        // An actor that has ended but still has holders is about to call `take_holders`.
        std::erase_if(actors_, [](auto const& entry) {
            return entry.second.holders.is_empty() && has_ended_for_good(entry.second.actor);
        });
        next_sweep_ = std::max<std::size_t>(64, actors_.size() * 2);
    }
    Entry& entry = actors_[actor.number];
    entry.actor = actor;
    entry.kind = actor.cell->kind.load(std::memory_order_relaxed);
    return entry;
}

void ExportedActors::add(Address actor)
{
    LockGuard const guard(lock_);
    entry_for(actor);
}

// The count is raised before the actor is checked, and an actor closes its mailbox before it reads
// the count. At least one of the two therefore notices the other.
bool ExportedActors::add_for(Address actor, NodeId holder)
{
    LockGuard const guard(lock_);
    Entry& entry = entry_for(actor);
    bool const is_first = entry.holders.is_empty();
    if (is_first) {
        held_count(actor).fetch_add(1);
    }
    entry.holders.add(holder);
    if (!has_ended_for_good(actor)) {
        return true;
    }
    if (is_first) {
        clear_holders(entry);
    }
    return false;
}

NodeFilter ExportedActors::take_holders(Address actor)
{
    if (held_count(actor).load() == 0) {
        return {};
    }
    LockGuard const guard(lock_);
    auto const found = actors_.find(actor.number);
    return found != actors_.end() && found->second.actor == actor ? clear_holders(found->second)
                                                                  : NodeFilter();
}

NodeFilter ExportedActors::clear_holders(Entry& entry)
{
    if (!entry.holders.is_empty()) {
        held_count(entry.actor).fetch_sub(1);
    }
    return std::exchange(entry.holders, {});
}

Address ExportedActors::find(std::uint32_t number, std::uint32_t generation,
                             Protocols const& protocols)
{
    LockGuard const guard(lock_);
    auto const found = actors_.find(number);
    if (found == actors_.end() ||
        (generation != any_generation && found->second.actor.generation != generation) ||
        !takes_all(protocols_of(*found->second.kind), protocols)) {
        return {};
    }
    return found->second.actor;
}

// -- whether remote actors have ended

RemoteLiveness::Status& RemoteLiveness::entry_for(Address actor)
{
    constexpr std::size_t max_entries = 65'536; // a few megabytes for each node
    auto const [entry, is_new] = statuses_.try_emplace(receiver_key(actor), Status::unknown);
    if (is_new) {
        keys_.push_back(entry->first);
    }
    if (keys_.size() > max_entries) {
        statuses_.erase(keys_.front());
        keys_.pop_front();
    }
    return entry->second;
}

RemoteLiveness::Status RemoteLiveness::watch(Address actor)
{
    LockGuard const guard(lock_);
    Status& status = entry_for(actor);
    return status == Status::unknown ? std::exchange(status, Status::watched) : status;
}

bool RemoteLiveness::has_ended(Address actor) const
{
    if (!has_any_ended_.load()) {
        return false;
    }
    LockGuard const guard(lock_);
    auto const found = statuses_.find(receiver_key(actor));
    return found != statuses_.end() && found->second == Status::ended;
}

void RemoteLiveness::set_ended(Address actor)
{
    LockGuard const guard(lock_);
    entry_for(actor) = Status::ended;
    has_any_ended_.store(true);
}

void RemoteLiveness::clear()
{
    LockGuard const guard(lock_);
    std::exchange(statuses_, {});
    std::exchange(keys_, {});
}

// -- monitors and links: signals to the other node

void RemoteMonitors::send(Signal& signal)
{
    using Kind = Signal::Kind;
    using What = SignalFrame::What;
    switch (signal.kind) {
    case Kind::monitor:
        watching_.emplace(signal.monitor, Monitor{signal.from, signal.to});
        return send_frame(What::monitor, signal, signal.monitor);
    case Kind::demonitor:
        watching_.erase(signal.monitor);
        return send_frame(What::demonitor, signal, signal.monitor);
    case Kind::down:
        return send_down(signal);
    case Kind::lost:
        return on_lost_message(signal);
    case Kind::link:
        links_.emplace(key_of(signal.from, signal.to), ActorLink{signal.from, signal.to});
        return send_frame(What::link, signal);
    case Kind::unlink:
        links_.erase(key_of(signal.from, signal.to));
        return send_frame(What::unlink, signal);
    case Kind::exit:
        links_.erase(key_of(signal.from, signal.to));
        return send_frame(What::exit, signal);
    case Kind::stop:
        return send_frame(What::stop, signal);
    case Kind::kill:
        return send_frame(What::kill, signal);
    case Kind::call:
        return signal.work->refuse();
    default:
        return; // the other signals never leave their node
    }
}

void RemoteMonitors::send_frame(SignalFrame::What what, Signal const& signal, std::uint64_t monitor)
{
    SignalFrame frame;
    frame.what = static_cast<std::uint8_t>(what);
    frame.to = context_.references.name_of(signal.to);
    if (signal.from.cell != nullptr) {
        frame.from = context_.references.name_of(signal.from);
    }
    frame.monitor = monitor;
    frame.reason = shortened_for_frame(signal.reason);
    // A request to stop must not overtake the reply that its receiver is waiting for.
    using What = SignalFrame::What;
    if (what == What::down || what == What::exit || what == What::stop) {
        queue_.send_after_all(signal.to, to_frame(frame));
    } else {
        queue_.send_to(signal.to, to_frame(frame));
    }
}

void RemoteMonitors::send_down(Signal const& signal)
{
    if (auto const found = watched_.extract(signal.monitor)) {
        local_numbers_.erase(found.mapped().remote_number);
        send_frame(SignalFrame::What::down, signal, found.mapped().remote_number);
    }
}

// Fires the monitors that were set on the receiver before a message to it was lost.
void RemoteMonitors::on_lost_message(Signal const& lost)
{
    std::erase_if(watching_, [&](auto const& entry) {
        auto const& [number, monitor] = entry;
        bool const fires = monitor.target == lost.to && number < lost.monitor;
        if (fires) {
            Signal removal(Signal::Kind::demonitor);
            removal.to = monitor.target;
            removal.from = monitor.watcher;
            send_frame(SignalFrame::What::demonitor, removal, number);
            post_signal_about(monitor.watcher, Signal::Kind::down, lost.to, number, message_lost());
        }
        return fires;
    });
}

// Notifies a remote watcher or linked actor that the local actor no longer exists.
void RemoteMonitors::send_noproc(SignalFrame::What what, SignalFrame const& request)
{
    SignalFrame const frame{.what = static_cast<std::uint8_t>(what),
                            .to = request.from,
                            .from = request.to,
                            .monitor = request.monitor,
                            .reason = ExitReason{ExitReason::noproc{}}};
    queue_.send_after_all(context_.import_remote(request.from), to_frame(frame));
}

// -- monitors and links: signals from the other node

void RemoteMonitors::on_signal(SignalFrame const& frame)
{
    using What = SignalFrame::What;
    Address const to = context_.references.import_actor(frame.to, {});
    Address const from = context_.import_remote(frame.from);
    switch (static_cast<What>(frame.what)) {
    case What::monitor:
        return on_monitor(frame, to, from);
    case What::demonitor:
        return on_demonitor(frame.monitor);
    case What::down:
        return on_down(frame);
    case What::link:
        if (to.cell == nullptr) {
            return send_noproc(What::exit, frame);
        }
        context_.references.report_end_of(to);
        links_.emplace(key_of(to, from), ActorLink{to, from});
        return post_signal_about(to, Signal::Kind::link, from);
    case What::unlink:
        links_.erase(key_of(to, from));
        return post_signal_about(to, Signal::Kind::unlink, from);
    case What::exit:
        links_.erase(key_of(to, from));
        return post_signal_about(to, Signal::Kind::exit, from, 0, frame.reason);
    case What::stop:
        if (to.cell != nullptr) {
            request_stop(to, frame.reason);
        }
        return;
    case What::kill:
        if (to.cell != nullptr) {
            request_kill(to);
        }
        return;
    }
}

void RemoteMonitors::on_monitor(SignalFrame const& frame, Address target, Address watcher)
{
    if (target.cell != nullptr) {
        context_.references.report_end_of(target);
    } else if (!watcher.is_grain()) {
        return send_noproc(SignalFrame::What::down, frame);
    }
    // The `down` for a grain follows the messages that wait in its route, even if it says `noproc`.
    std::uint64_t const number = context_.runtime.new_monitor();
    watched_.emplace(number, Monitor{watcher, target, frame.monitor});
    local_numbers_[frame.monitor] = number;
    post_signal_about(target, Signal::Kind::monitor, watcher, number);
}

void RemoteMonitors::on_demonitor(std::uint64_t remote_number)
{
    if (auto const number = local_numbers_.extract(remote_number)) {
        auto const found = watched_.extract(number.mapped());
        JANUS_ASSERT(!found.empty());
        post_signal_about(found.mapped().target, Signal::Kind::demonitor, found.mapped().watcher,
                          found.key());
    }
}

void RemoteMonitors::on_down(SignalFrame const& frame)
{
    if (auto const found = watching_.extract(frame.monitor)) {
        post_signal_about(found.mapped().watcher, Signal::Kind::down, found.mapped().target,
                          frame.monitor, frame.reason);
    }
}

// -- monitors and links without the other node

void RemoteMonitors::refuse(Signal& signal)
{
    if (signal.to.is_grain()) {
        return; // the activation has ended together with its node
    }
    if (signal.kind == Signal::Kind::monitor) {
        post_signal_about(signal.from, Signal::Kind::down, signal.to, signal.monitor, node_lost());
    } else if (signal.kind == Signal::Kind::link) {
        post_signal_about(signal.from, Signal::Kind::exit, signal.to, 0, node_lost());
    } else {
        refuse_signal(signal);
    }
}

void RemoteMonitors::on_node_lost()
{
    for (auto const& [number, monitor] : std::exchange(watching_, {})) {
        if (!context_.runtime.should_inject(bugs::forgets_monitor)) {
            post_signal_about(monitor.watcher, Signal::Kind::down, monitor.target, number,
                              node_lost());
        }
    }
    local_numbers_.clear();
    for (auto const& [number, monitor] : std::exchange(watched_, {})) {
        post_signal_about(monitor.target, Signal::Kind::demonitor, monitor.watcher, number);
    }
    for (auto const& [key, link] : std::exchange(links_, {})) {
        post_signal_about(link.here, Signal::Kind::exit, link.there, 0, node_lost());
    }
}

} // namespace janus::detail
