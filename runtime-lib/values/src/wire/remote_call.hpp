#pragma once
// RemoteCall represents a caller on this node whose `Reply` was sent to another node. It holds a
// sender reference to the reply slot, so the caller gets `NoReply` if the call is dropped before
// the reply arrives. It may be moved between threads.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <janus/detail/message/reply_slot.hpp>
#include <janus/detail/wire/wire_type.hpp>
#include <janus/values/ask_error.hpp>

namespace janus::detail {

class ReferenceTable;

class RemoteCall {
public:
    // Adds a sender reference to `slot`.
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

    // Returns the number by which the other node refers to this call.
    std::uint64_t number() const noexcept { return number_; }
    ReplySlot* slot() const noexcept { return slot_; }
    // Returns whether the caller has stopped waiting.
    bool is_abandoned() const noexcept { return slot_->is_abandoned(); }

    // Decodes the reply that the other node sent, and passes it to the caller. If the bytes are
    // invalid, returns false and fails the call with `NoReply` or `UnknownField`.
    bool reply(std::string_view bytes, ReferenceTable& table);
    // Drops the other node's copy of the `Reply`, for example because that node is lost. The caller
    // gets the error only if that copy was the last. The object is empty afterwards.
    void release(AskError const& reason) noexcept;

private:
    void fail(AskError error) { slot_->operations->fail(*slot_, std::move(error)); }

    std::uint64_t number_;
    ReplySlot* slot_; // null in a moved-from object
    ReplyWireType const* type_;
};

// Like a message, a reply can contain actor references and further `Reply` values.
struct EncodedReply {
    std::string bytes;
    std::vector<RemoteCall> calls;
};

} // namespace janus::detail
