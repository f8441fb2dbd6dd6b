#pragma once
// The references in messages between nodes. Actors and callers cannot be sent, so a message
// contains names for actors and numbers for calls, which a ReferenceTable on each side resolves.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <janus/bytes.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/protocols.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/detail/wire/wire_type.hpp>
#include <janus/string.hpp>
#include <janus/values/errors/ask_error.hpp>

namespace janus::detail {

struct EncodedReply;

/// Identifies an actor or a grain on the wire.
struct ActorName {
    std::uint64_t node = 0;
    std::uint32_t number = 0; // the number of the Pid; 0 for no actor
    std::uint32_t generation = 0;
    /// A grain is identified by its stored type name and its key instead, because its number and
    /// generation are local to each node.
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

/// Translates the references in the messages to and from one other node. The codec calls the table
/// on the thread that encodes or decodes, but `send_reply` may be called on any thread. A table
/// outlives every `Reply` that was decoded with it.
class ReferenceTable {
public:
    /// Returns the id by which other nodes know this node.
    virtual std::uint64_t this_node() const noexcept = 0;

    // -- encoding

    /// Returns the actor's name and allows the other node to send to it. `actor` is never null.
    virtual ActorName export_actor(Address actor) = 0;
    /// Returns a new number for a call in the message. `encode_message` returns the call itself.
    virtual std::uint64_t new_call() = 0;
    /// Reports why a reply cannot leave this node. Its caller gets `NoReply` instead.
    virtual void report_unsent_reply(std::string_view reason) = 0;

    // -- decoding

    /// Returns the actor's address if it is local, and otherwise an address that leads to its node.
    /// Because the name is untrusted, the result is null if there is no such actor or if it does
    /// not accept all of `protocols`.
    virtual Address import_actor(ActorName const& name, Protocols const& protocols) = 0;
    /// Reports that `slot` has been opened for a call that the other node has numbered.
    virtual void call_opened(std::uint64_t /* call */, ReplySlot& /* slot */) {}
    /// Reports that such a slot has sent its reply, and no longer uses this table.
    virtual void call_closed() noexcept {}
    /// Sends the reply to a call that the other node has numbered. It is called exactly once for
    /// each call in a decoded or refused message, even if the last `Reply` is dropped unused, and
    /// it may be called during decoding.
    virtual void send_reply(std::uint64_t call, EncodedReply reply) noexcept = 0;

    /// Returns the time on the clock that request deadlines use; see `Scheduler`.
    virtual std::int64_t elapsed_milliseconds() noexcept = 0;

protected:
    ~ReferenceTable() = default;
};

/// RemoteCall represents a caller on this node whose `Reply` was sent to another node. It holds a
/// sender reference to the reply slot, so the caller gets `NoReply` if the call is dropped before
/// the reply arrives. It may be moved between threads.
class RemoteCall {
public:
    /// Adds a sender reference to `slot`.
    RemoteCall(std::uint64_t number, ReplySlot& slot, ReplyWireType const& type) noexcept
        : number_(number), slot_(&slot), type_(&type)
    {
        add_sender(slot);
    }
    RemoteCall(RemoteCall&& other) noexcept
        : number_(other.number_), slot_(std::exchange(other.slot_, nullptr)), type_(other.type_)
    {}
    RemoteCall& operator=(RemoteCall&& other) noexcept
    {
        std::swap(number_, other.number_);
        std::swap(slot_, other.slot_);
        std::swap(type_, other.type_);
        return *this;
    }
    ~RemoteCall()
    {
        if (slot_ != nullptr) {
            drop_sender(*slot_);
        }
    }

    /// Returns the number by which the other node refers to this call.
    std::uint64_t number() const noexcept { return number_; }
    ReplySlot* slot() const noexcept { return slot_; }
    /// Returns whether the caller has stopped waiting.
    bool is_abandoned() const noexcept { return slot_->is_abandoned(); }

    /// Decodes the reply that the other node sent, and passes it to the caller. If the bytes are
    /// invalid, returns false and fails the call with `NoReply` or `UnknownField`.
    bool reply(std::string_view bytes, ReferenceTable& table);
    /// Drops the other node's copy of the `Reply`, for example because that node is lost. The
    /// caller gets the error only if that copy was the last. The object is empty afterwards.
    void release(AskError const& reason) noexcept;

private:
    void fail(AskError error) { slot_->operations->fail(*slot_, std::move(error)); }

    std::uint64_t number_;
    ReplySlot* slot_; // null in a moved-from object
    ReplyWireType const* type_;
};

/// Like a message, a reply can contain actor references and further `Reply` values.
struct EncodedReply {
    /// Below this size, the bytes of a reply do not matter for the memory of a node.
    static constexpr std::size_t large_size = 64 << 10;

    std::string bytes;
    std::vector<RemoteCall> calls;
    /// Returns `bytes` again, on any thread. It keeps the value, which often shares its memory with
    /// the state of an actor. Only a large reply has it; see `ValueWriter::is_repeatable`.
    std::function<std::string()> encode_again = {};
};

/// NoReferences is the ReferenceTable for values that are stored. Such a value outlives all actors
/// and callers, so it cannot refer to any.
class NoReferences : public ReferenceTable {
public:
    std::uint64_t this_node() const noexcept override { return 0; }
    ActorName export_actor(Address) override
    {
        was_used = true;
        return {};
    }
    std::uint64_t new_call() override
    {
        was_used = true;
        return 1;
    }
    void report_unsent_reply(std::string_view) override {}
    Address import_actor(ActorName const&, Protocols const&) override { return {}; }
    void send_reply(std::uint64_t, EncodedReply) noexcept override {}
    std::int64_t elapsed_milliseconds() noexcept override { return 0; }

    bool was_used = false;
};

/// Returns a new slot for a caller on another node, whose listener sends the result back. The slot
/// has one sender reference, and the request's handler may add an owner reference. Any thread may
/// call this function and the next.
ReplySlot* open_remote_caller(std::uint64_t call, ReplyWireType const& type, ReferenceTable& table);

/// Releases a call for which no slot was opened. It fails unless its `Reply` has other copies.
void send_error(std::uint64_t call, AskError const& error, ReferenceTable& table);

} // namespace janus::detail
