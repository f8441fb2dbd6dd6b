#pragma once
// ReferenceTable: what the way to one other node knows of references. Actors and callers cannot
// travel; a message names them instead, and the table of either side knows who is meant. The codec
// calls it while it encodes or decodes, on the same thread; `send_reply` on any thread. A table
// outlives all replies that were decoded with it.

#include <atomic>
#include <cstdint>

#include <janus/bytes.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/protocols.hpp>
#include <janus/string.hpp>

namespace janus::detail {

struct EncodedReply;

// How a message names an actor.
struct ActorName {
    std::uint64_t node = 0;
    std::uint32_t number = 0; // the Pid's; 0 is nobody
    std::uint32_t generation = 0;
    // Of a grain: its stored type and its key. Number and generation are then its node's own.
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
    // As other nodes call it.
    virtual std::uint64_t this_node() const noexcept = 0;

    // -- encoding
    // From now on the other node may send to the actor. Never called for nobody.
    virtual ActorName export_actor(Address actor) = 0;
    // The number for a caller that the message takes along, new for each. The caller itself is in
    // what `encode_message` gives back.
    virtual std::uint64_t new_call() = 0;

    // -- decoding
    // The local address on the node where the actor lives, else the way there. Nobody if there is
    // no such actor, or if it does not take all messages of `protocols`: the name is foreign input.
    virtual Address import_actor(ActorName const& name, Protocols const& protocols) = 0;
    // The answer to a call that the other node has numbered. Exactly one for each call of a message
    // that was decoded or refused, also if its last reply died unanswered. May come during the
    // decoding.
    virtual void send_reply(std::uint64_t call, EncodedReply reply) noexcept = 0;

    // By the clock that deadlines of requests are counted on, see `Scheduler`.
    virtual std::int64_t elapsed_milliseconds() noexcept = 0;

    // Calls of the other node that were decoded and are not answered yet.
    std::atomic<std::size_t> open_callers{0};

protected:
    ~ReferenceTable() = default;
};

} // namespace janus::detail
