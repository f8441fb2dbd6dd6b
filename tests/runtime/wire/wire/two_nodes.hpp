#pragma once
// Connects two nodes without a network. Each node resolves what the other one exports, and replies
// arrive immediately.

#include <map>
#include <string>
#include <vector>

#include <janus/actor.hpp>

#include "wire/message_codec.hpp"
#include "wire/references.hpp"

namespace two_nodes {

using namespace janus::detail;

class Node final : public ReferenceTable {
public:
    explicit Node(std::uint64_t number) : number_(number) {}
    Node(Node const&) = delete;
    Node& operator=(Node const&) = delete;
    ~Node()
    {
        lose_other();
        if (other != nullptr) {
            other->other = nullptr;
        }
    }

    // -- the operations of a link between nodes
    // Returns the bytes that would be sent, and frees the envelope.
    std::string send(Envelope* envelope)
    {
        EncodedMessage message = encode_message(*envelope, *this);
        reason = message.reason;
        keep(std::move(message.calls));
        envelope->operations->destroy(envelope->payload());
        std::uintptr_t const slot = envelope->slot;
        free_envelope(envelope);
        if (wants_acknowledgement(slot)) {
            drop_sender(*request_slot(slot));
        } else if (slot != 0) {
            drop_owner(*request_slot(slot));
        }
        return message.bytes;
    }
    Envelope* receive(std::string_view bytes, janus::WireMessage const& type)
    {
        DecodedMessage message = decode_message(bytes, type, *this);
        reason = message.reason;
        return message.envelope;
    }
    // Fails all calls that wait for the other node with NodeLost.
    void lose_other()
    {
        for (auto& [number, call] : std::exchange(calls, {})) {
            call.release(janus::AskError{janus::AskError::NodeLost{}});
        }
    }

    // -- ReferenceTable
    std::uint64_t this_node() const noexcept override { return number_; }
    ActorName export_actor(Address actor) override
    {
        auto const known = imported.find(actor.number);
        if (actor.cell == &gate && known != imported.end()) {
            return known->second;
        }
        exported[actor.number] = actor;
        return ActorName{number_, actor.number, actor.generation, {}, {}};
    }
    std::uint64_t new_call() override { return next_call_++; }
    void report_unsent_reply(std::string_view why) override { reason = why; }
    Address import_actor(ActorName const& name, Protocols const&) override
    {
        if (name.node == number_) {
            auto const known = exported.find(name.number);
            return known == exported.end() ? Address{} : known->second;
        }
        imported[name.number] = name;
        return Address{&gate, 0, name.number};
    }
    void send_reply(std::uint64_t call, EncodedReply reply) noexcept override
    {
        ++answered[call];
        keep(std::move(reply.calls));
        if (other == nullptr) {
            return;
        }
        auto const waiting = other->calls.find(call);
        if (waiting != other->calls.end()) {
            RemoteCall caller = std::move(waiting->second);
            other->calls.erase(waiting);
            caller.reply(reply.bytes, *other);
        }
    }
    std::int64_t elapsed_milliseconds() noexcept override { return now; }

    Node* other = nullptr;
    std::int64_t now = 0;
    std::string reason;
    Cell gate;
    std::map<std::uint32_t, Address> exported;
    std::map<std::uint32_t, ActorName> imported;
    std::map<std::uint64_t, RemoteCall> calls;
    std::map<std::uint64_t, int> answered; // the number of replies to each call

private:
    void keep(std::vector<RemoteCall> sent)
    {
        for (RemoteCall& call : sent) {
            std::uint64_t const number = call.number();
            calls.emplace(number, std::move(call));
        }
    }

    std::uint64_t const number_;
    std::uint64_t next_call_ = 1;
};

struct Pair {
    Node a{7};
    Node b{8};

    Pair()
    {
        a.other = &b;
        b.other = &a;
    }
};

// Waits for a reply without being an actor.
template <class T> class Caller {
public:
    Caller() { begin_sending(*owner_.slot, 2); }

    // Returns the first `Reply` for this caller. Call it only once, and copy the result if needed.
    janus::Reply<T> reply() { return janus::Reply<T>::adopt(owner_.slot); }
    ReplySlot& slot() { return *owner_.slot; }
    bool has_reply() const { return owner_.slot->has_reply(); }
    janus::Result<T> take() { return owner_.take(); }
    janus::String error() { return janus::error_name(owner_.take().error()); }

private:
    SlotOwner<T> owner_;
};

} // namespace two_nodes
