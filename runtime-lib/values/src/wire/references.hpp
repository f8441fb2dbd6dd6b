#pragma once
// ReferenceTable translates the references in messages to and from one other node. Actors and
// callers cannot be sent, so a message contains names that the table on each side resolves. The
// codec calls the table on the thread that encodes or decodes, but `send_reply` may be called on
// any thread. A table outlives every `Reply` that was decoded with it.

#include <cstdint>
#include <string_view>

#include <janus/bytes.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/protocols.hpp>
#include <janus/string.hpp>

namespace janus::detail {

struct EncodedReply;
struct ReplySlot;

// Identifies an actor or a grain on the wire.
struct ActorName {
    std::uint64_t node = 0;
    std::uint32_t number = 0; // the number of the Pid; 0 for no actor
    std::uint32_t generation = 0;
    // A grain is identified by its stored type name and its key instead, because its number and
    // generation are local to each node.
    String type;
    Bytes key;

    friend bool operator==(ActorName const&, ActorName const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("node", node, "#1");
        archive& stored_field("number", number, "#2");
        archive& stored_field("generation", generation, "#3");
        archive& stored_field("type", type, "#4");
        archive& stored_field("key", key, "#5");
    }
};

class ReferenceTable {
public:
    // Returns the id by which other nodes know this node.
    virtual std::uint64_t this_node() const noexcept = 0;

    // -- encoding
    // Returns the actor's name and allows the other node to send to it. `actor` is never null.
    virtual ActorName export_actor(Address actor) = 0;
    // Returns a new number for a call in the message. `encode_message` returns the call itself.
    virtual std::uint64_t new_call() = 0;
    // Reports why a reply cannot leave this node. Its caller gets `NoReply` instead.
    virtual void report_unsent_reply(std::string_view reason) = 0;

    // -- decoding
    // Returns the actor's address if it is local, and otherwise an address that leads to its node.
    // Because the name is untrusted, the result is null if there is no such actor or if it does not
    // accept all of `protocols`.
    virtual Address import_actor(ActorName const& name, Protocols const& protocols) = 0;
    // Reports that `slot` has been opened for a call that the other node has numbered.
    virtual void call_opened(std::uint64_t /* call */, ReplySlot& /* slot */) {}
    // Reports that such a slot has sent its reply, and no longer uses this table.
    virtual void call_closed() noexcept {}
    // Sends the reply to a call that the other node has numbered. It is called exactly once for
    // each call in a decoded or refused message, even if the last `Reply` is dropped unused, and it
    // may be called during decoding.
    virtual void send_reply(std::uint64_t call, EncodedReply reply) noexcept = 0;

    // Returns the time on the clock that request deadlines use; see `Scheduler`.
    virtual std::int64_t elapsed_milliseconds() noexcept = 0;

protected:
    ~ReferenceTable() = default;
};

} // namespace janus::detail
