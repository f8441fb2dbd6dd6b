// Sends and receives the messages, replies and signals between local and remote actors.

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/message/envelope.hpp>

#include "message/dead_letter.hpp"
#include "message/grain_directory.hpp"
#include "message/receiving.hpp"
#include "message/simulation_observer.hpp"
#include "peer/peer.hpp"
#include "peer/remote_chain.hpp"
#include "wire/message_types.hpp"

namespace janus::detail {

// -- to the other node

void Peer::send_frame(Address to, std::string frame)
{
    bulk_.takes(to, frame.size()) ? bulk_.add(to, std::move(frame))
                                  : reliable_link_.send_framed(frame);
}

void Peer::cancel_abandoned()
{
    for (auto& [number, call] : calls_) {
        if (call.is_abandoned() && !std::exchange(call.is_cancelled, true)) {
            reliable_link_.send(CancelFrame{number});
        }
    }
}

void Peer::keep_calls(std::vector<RemoteCall> calls)
{
    for (RemoteCall& call : calls) {
        std::uint64_t const number = call.number();
        calls_.emplace(number, std::move(call));
    }
}

void Peer::send_message(Address to, Envelope* envelope, std::int64_t delay)
{
    if (envelope->operations == &stop_marker) {
        return free_envelope(envelope); // the stop signal that follows has the same effect
    }
    if (state_ != State::member) {
        return drop_silently(envelope, AskError{AskError::NodeLost{}});
    }
    EncodedMessage message = encode_message(*envelope, references_);
    if (message.type == nullptr) {
        PayloadOperations const& payload = *envelope->operations;
        cell().runtime->warn(
            fmt::format("{} cannot leave this node: {}",
                        message_text(payload.type_name, payload.case_name(envelope->payload())),
                        message.reason));
        return drop_silently(envelope, AskError{AskError::Unhandled{}});
    }
    if (SimulationObserver* const sim_observer = cell().runtime->sim_observer()) [[unlikely]] {
        sim_observer->departs({self_, node_, to, *envelope, message.bytes, delay});
    }
    is_awaited_ = is_awaited_ || !message.calls.empty();
    keep_calls(std::move(message.calls));
    ReplySlot* const request = request_slot(envelope->slot);
    if (request != nullptr && request->operations->is_request) {
        // The caller abandons the request and then reads `handler`. The opposite order here ensures
        // that at least one side notices.
        request->handler.store(&cell());
        has_abandoned_ = has_abandoned_ || request->is_abandoned();
    }
    List<ActorName> callers =
        request != nullptr ? export_callers(*request, references_) : List<ActorName>();
    bool const is_bulk = bulk_.takes(to, message.bytes.size());
    if (!is_bulk && to == sent_.to && message.type == sent_.type && callers == sent_.head.callers &&
        delay == sent_.head.delay) {
        reliable_link_.send_message({}, message.bytes);
        if (request == nullptr && cell().runtime->should_inject(PlantedBug::delivers_twice)) {
            reliable_link_.send_message({}, message.bytes);
        }
    } else {
        sent_ = {to,
                 message.type,
                 {references_.export_actor(to), wire_names_of(*message.type),
                  message.type->revision, std::move(callers), delay}};
        std::string frame;
        append_message(frame, encode(sent_.head).unwrap(), message.bytes);
        is_bulk ? bulk_.add(std::exchange(sent_, {}).to, std::move(frame))
                : reliable_link_.send_framed(frame);
    }
    drop_silently(envelope, AskError{AskError::NoReply{}});
}

void Peer::tell(Address grain, GrainControl control)
{
    if (state_ == State::member) {
        send_frame(grain,
                   to_frame(ControlFrame{references_.export_actor(grain), std::move(control)}));
    }
}

void Peer::reply(std::uint64_t call, EncodedReply reply)
{
    if (state_ == State::member) {
        is_awaited_ = true;
        keep_calls(std::move(reply.calls));
        incoming_.close(call);
        ReplyFrame const frame{call, Bytes(reply.bytes)};
        reply.bytes.size() > BulkLane::piece ? bulk_.add(BulkLane::caller, to_frame(frame))
                                             : reliable_link_.send(frame);
        if (cell().runtime->should_inject(PlantedBug::replies_twice)) {
            reliable_link_.send(frame);
        }
    }
}

void Peer::send_signal(Signal& signal)
{
    using Kind = Signal::Kind;
    using What = SignalFrame::What;
    auto const send = [&](What what, std::uint64_t monitor = 0) {
        SignalFrame frame;
        frame.what = static_cast<std::uint8_t>(what);
        frame.to = references_.export_actor(signal.to);
        frame.from =
            signal.from.cell != nullptr ? references_.export_actor(signal.from) : ActorName();
        frame.monitor = monitor;
        frame.reason = signal.reason;
        // The notification of an actor's end must not overtake its last reply.
        bulk_.holds(BulkLane::caller) ? bulk_.add(signal.to, to_frame(frame))
                                      : send_frame(signal.to, to_frame(frame));
    };
    switch (signal.kind) {
    case Kind::monitor:
        watching_.emplace(signal.monitor, Watch{signal.from, signal.to});
        return send(What::monitor, signal.monitor);
    case Kind::demonitor:
        watching_.erase(signal.monitor);
        return send(What::demonitor, signal.monitor);
    case Kind::link:
        links_.push_back({signal.from, signal.to});
        return send(What::link);
    case Kind::unlink:
        std::erase(links_, Link{signal.from, signal.to});
        return send(What::unlink);
    case Kind::down: {
        auto const watched = watched_.extract(signal.monitor);
        return watched.empty() ? void() : send(What::down, watched.mapped().number);
    }
    case Kind::exit:
        std::erase(links_, Link{signal.from, signal.to});
        return send(What::exit);
    case Kind::stop:
        return send(What::stop);
    case Kind::kill:
        return send(What::kill);
    case Kind::call:
        return signal.work->refuse();
    default:
        return; // only for supervisors and their children, which share a node
    }
}

void Peer::reply_for_lost_node(Signal& signal)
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

void Peer::lost()
{
    state_ = State::lost;
    cell().phase.store(Phase::draining, std::memory_order_relaxed); // see `is_alive`
    disconnect();
    reliable_link_ = ReliableLink();
    bulk_ = BulkLane();
    tokens_.clear();
    reader_ = pieces_ = FrameReader();
    incoming_.clear();
    full_here_.clear();
    has_full_there_.store(false);
    for (auto& [number, call] : std::exchange(calls_, {})) {
        call.fail(AskError{AskError::NodeLost{}});
    }
    for (auto const& [number, watch] : std::exchange(watching_, {})) {
        if (!cell().runtime->should_inject(PlantedBug::forgets_monitor)) {
            post_signal_about(watch.watcher, Signal::Kind::down, watch.target, number, node_lost());
        }
    }
    for (auto const& [number, watch] : std::exchange(watched_, {})) {
        post_signal_about(watch.target, Signal::Kind::demonitor, watch.watcher, number, {});
    }
    for (Link const& link : std::exchange(links_, {})) {
        post_signal_about(link.here, Signal::Kind::exit, link.there, 0, node_lost());
    }
}

// -- from the other node

Address Peer::import_there(ActorName const& name)
{
    Address actor = references_.import_actor(name, {});
    actor.cell = actor.is_grain() ? &cell() : actor.cell;
    return actor;
}

bool Peer::on_message_head(std::string_view head)
{
    Option<MessageHead> found = decode<MessageHead>(head);
    received_ = {};
    if (found) {
        received_.type =
            find_message_type(found->type.view(), found->revision, cell().runtime->types);
        received_.head = *found;
    }
    return found.is_some();
}

void Peer::on_message(std::string_view frame)
{
    ByteCursor cursor(frame);
    if (std::string_view const bytes = cursor.counted();
        cursor.failed() || (!bytes.empty() && !on_message_head(bytes))) {
        return reject(Rejected::frame, "a damaged frame");
    }
    std::string_view const content = cursor.rest();
    auto& [to, type, head] = received_;
    if (type == nullptr) {
        reject(Rejected::message_type,
               fmt::format("messages that this program does not know: {}",
                           message_type_text(head.type.view(), head.revision)));
        return refuse_message(content, AskError{AskError::Unhandled{}}, references_);
    }
    if (to.cell == nullptr ||
        to.cell->generation.load(std::memory_order_relaxed) != to.generation) {
        to = references_.import_actor(head.to, {&type->payload});
    }
    if (!is_alive(to)) {
        reject(Rejected::receiver, fmt::format("{} to an actor that is gone", type->name));
        return refuse_message(content, AskError{AskError::ActorDead{}}, references_);
    }
    DecodedMessage const message = decode_message(content, *type, references_);
    if (message.envelope != nullptr) {
        if (SimulationObserver* const sim_observer = cell().runtime->sim_observer()) [[unlikely]] {
            sim_observer->arrives({node_, self_, to, *message.envelope, content, head.delay});
        }
        deliver(message.envelope);
    } else {
        reject(Rejected::message,
               fmt::format("{} that cannot be read: {}", type->name, message.reason));
    }
}

void Peer::deliver(Envelope* envelope)
{
    ReplySlot* const request = request_slot(envelope->slot);
    if (request != nullptr) {
        import_callers(*request, received_.head.callers, references_);
    }
    if (received_.head.delay == MessageHead::overdue && received_.to.is_grain()) {
        cell().runtime->grains->accept_transferred(received_.to, OwnedEnvelope(envelope));
    } else if (request != nullptr) {
        post_request(received_.to, envelope, *request);
    } else if (std::int64_t const delay = std::min(received_.head.delay, std::int64_t{1} << 42);
               delay > 0) {
        resume_timer(received_.to, {{envelope, {}}, now_milliseconds(cell()) + delay});
    } else if (post(received_.to, envelope) == Delivery::overfull &&
               !cell().runtime->should_inject(PlantedBug::hides_full_mailbox)) {
        report_full(received_.to, received_.head.to);
    }
}

void Peer::on_control_message(ControlFrame frame)
{
    if (Address const grain = references_.import_actor(frame.grain, {}); grain.is_grain()) {
        frame.control.from = node_;
        cell().runtime->grains->tell(grain, std::move(frame.control));
    } else {
        reject(Rejected::receiver, "a control message for a grain that this program cannot host");
    }
}

void Peer::on_reply(ReplyFrame const& frame)
{
    auto const call = calls_.extract(frame.call);
    if (call.empty()) {
        reject(Rejected::reply, "a reply to a call that is not pending");
    } else if (!call.mapped().reply(frame.content.view(), references_)) {
        reject(Rejected::message, "a reply that cannot be read");
    }
}

void Peer::on_signal(SignalFrame const& frame)
{
    using What = SignalFrame::What;
    Address const to = references_.import_actor(frame.to, {});
    Address const from = import_there(frame.from);
    switch (static_cast<What>(frame.what)) {
    case What::monitor:
        return on_monitor(frame, to, from);
    case What::demonitor: {
        auto const watched = std::find_if(watched_.begin(), watched_.end(), [&](auto const& one) {
            return one.second.number == frame.monitor;
        });
        if (watched != watched_.end()) {
            post_signal_about(watched->second.target, Signal::Kind::demonitor, from, watched->first,
                              {});
            watched_.erase(watched);
        }
        return;
    }
    case What::down: {
        auto const watch = watching_.extract(frame.monitor);
        if (!watch.empty()) {
            post_signal_about(watch.mapped().watcher, Signal::Kind::down, watch.mapped().target,
                              frame.monitor, frame.reason);
        }
        return;
    }
    case What::link:
        if (to.cell == nullptr) {
            return refuse_signal_there(What::exit, frame);
        }
        links_.push_back({to, from});
        return post_signal_about(to, Signal::Kind::link, from, 0, {});
    case What::unlink:
        std::erase(links_, Link{to, from});
        return post_signal_about(to, Signal::Kind::unlink, from, 0, {});
    case What::exit:
        std::erase(links_, Link{to, from});
        return post_signal_about(to, Signal::Kind::exit, from, 0, frame.reason);
    case What::stop:
        return to.cell != nullptr ? request_stop(to, frame.reason) : void();
    case What::kill:
        return to.cell != nullptr ? request_kill(to) : void();
    }
}

void Peer::on_monitor(SignalFrame const& frame, Address target, Address watcher)
{
    if (target.cell == nullptr) {
        return refuse_signal_there(SignalFrame::What::down, frame);
    }
    std::uint64_t const number = cell().runtime->new_monitor();
    watched_.emplace(number, Watch{watcher, target, frame.monitor});
    post_signal_about(target, Signal::Kind::monitor, watcher, number, {});
}

// Notifies a remote watcher or linked actor that the local actor no longer exists.
void Peer::refuse_signal_there(SignalFrame::What reply, SignalFrame const& frame)
{
    SignalFrame back;
    back.what = static_cast<std::uint8_t>(reply);
    back.to = frame.from;
    back.from = frame.to;
    back.monitor = frame.monitor;
    back.reason = ExitReason{ExitReason::noproc{}};
    reliable_link_.send(back);
}

} // namespace janus::detail
