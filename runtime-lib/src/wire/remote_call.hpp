#pragma once
// RemoteCall: a caller on this node whose reply went to another one. It holds a sending copy, so
// the caller gets its answer when the bytes of it come, and `NoReply` if the call is dropped. May
// move between threads.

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
    // Adds a sending copy of its own.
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

    // As the other node calls it.
    std::uint64_t number() const noexcept { return number_; }
    ReplySlot const* slot() const noexcept { return slot_; }
    // Nobody waits for the answer any more.
    bool is_abandoned() const noexcept { return slot_->is_abandoned(); }

    // Gives the caller what `send_reply` got on the other node. False if the bytes are no such
    // answer: the caller then gets `NoReply`.
    bool reply(std::string_view bytes, ReferenceTable& table);
    // For instance because the other node is lost.
    void fail(AskError error) { slot_->operations->fail(*slot_, std::move(error)); }

    bool is_cancelled = false; // the other node was told; set once it moves no more

private:
    std::uint64_t number_;
    ReplySlot* slot_; // null once moved away
    ReplyWireType const* type_;
};

// An answer can hold references and replies, as a message can.
struct EncodedReply {
    std::string bytes;
    std::vector<RemoteCall> calls;
};

} // namespace janus::detail
