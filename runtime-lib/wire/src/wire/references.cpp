// The two ends of a call between nodes. RemoteCall decodes the reply on the caller's node, and
// RemoteCaller encodes it on the handler's node.
#include "wire/references.hpp"

#include <memory>

#include <janus/detail/scheduler/current.hpp>
#include <janus/option.hpp>

#include "wire/value_codec.hpp"

namespace janus::detail {

namespace {

// Returns the hint that a reply carries beside the encoded error, or null if the case of the error
// has none. `Error` is `AskError`, which may be const.
template <class Error> auto* hint_of(Error& error)
{
    auto* const crashed = get_if<AskError::ActorCrashed>(&error.value);
    auto* const storage = get_if<AskError::StorageFailed>(&error.value);
    return crashed != nullptr   ? &crashed->was_activating.value
           : storage != nullptr ? &storage->is_permanent.value
                                : nullptr;
}

} // namespace

// -- callers on this node

bool RemoteCall::reply(std::string_view bytes, ReferenceTable& table)
{
    ValueReader reader(bytes, table);
    reader.read_calls();
    Option<AskError> error;
    reader.read(wire_field::error, error);
    if (!reader.failed() && error.is_some()) {
        if (bool* const hint = hint_of(*error)) {
            reader.read(wire_field::error_hint, *hint);
        }
        bool was_dropped = false;
        reader.read(wire_field::unused, was_dropped);
        if (was_dropped) {
            release(*error);
        } else {
            fail(*std::move(error));
        }
        return true;
    }
    // The slot may already have been completed through another copy of the `Reply`.
    if (begin_reply(*slot_)) {
        if (type_->begin != nullptr && reader.expect(wire_field::content)) {
            reader.read_guarded(wire_field::content, type_->begin(*slot_), *type_->content);
        }
        if (reader.failed()) {
            slot_->state.store(ReplySlot::open, std::memory_order_release);
            fail(reader.error_of_reply());
        } else {
            publish_reply_now(*slot_);
        }
    }
    reader.drop_calls(AskError{AskError::NoReply{}});
    return !reader.failed();
}

void RemoteCall::release(AskError const& reason) noexcept
{
    AskError const* const outer = std::exchange(current().drop_reason, &reason);
    drop_sender(*std::exchange(slot_, nullptr));
    current().drop_reason = outer;
}

// -- callers on another node

namespace {

EncodedReply encode_error(AskError const& error, bool was_dropped, ReferenceTable& table)
{
    ValueWriter writer(table);
    writer.write(wire_field::error, error);
    if (bool const* const hint = hint_of(error); hint != nullptr && *hint) {
        writer.write(wire_field::error_hint, *hint);
    }
    if (was_dropped) {
        writer.write(wire_field::unused, was_dropped);
    }
    writer.finish();
    if (writer.failed()) {
        table.report_unsent_reply(writer.reason());
        return encode_error(AskError{AskError::NoReply{}}, was_dropped, table);
    }
    return {writer.take_bytes(), {}};
}

EncodedReply encode_reply(ReplySlot& slot, ReplyWireType const& type, ReferenceTable& table)
{
    AskError const* error = nullptr;
    void const* const value = type.inspect(slot, error);
    if (value == nullptr) {
        return encode_error(*error, slot.was_dropped_without_reply, table);
    }
    ValueWriter writer(table);
    writer.field(wire_field::content, const_cast<void*>(value), *type.content);
    writer.finish();
    if (writer.failed()) {
        table.report_unsent_reply(writer.reason());
        return encode_error(AskError{AskError::NoReply{}}, /*was_dropped=*/false, table);
    }
    bool const is_repeatable = writer.is_repeatable();
    EncodedReply reply{writer.take_bytes(), writer.take_calls()};
    if (reply.bytes.size() >= EncodedReply::large_size && is_repeatable) [[unlikely]] {
        slot.owners.fetch_add(1, std::memory_order_relaxed);
        std::shared_ptr<ReplySlot> const kept(&slot, [](ReplySlot* last) { drop_owner(*last); });
        reply.encode_again = [kept, &type, &table] {
            return encode_reply(*kept, type, table).bytes;
        };
    }
    return reply;
}

// Sends the reply when the slot is completed, and then deletes itself.
class RemoteCaller final : public ReplyListener, public Pooled {
public:
    RemoteCaller(std::uint64_t call, ReplySlot& slot, ReplyWireType const& type,
                 ReferenceTable& table)
        : call_(call), slot_(slot), type_(type), table_(table)
    {}

    void answered() noexcept override
    {
        table_.send_reply(call_, encode_reply(slot_, type_, table_));
        table_.call_closed();
        drop_owner(slot_);
        delete this;
    }

private:
    std::uint64_t const call_;
    ReplySlot& slot_; // the waiting end
    ReplyWireType const& type_;
    ReferenceTable& table_;
};

} // namespace

ReplySlot* open_remote_caller(std::uint64_t call, ReplyWireType const& type, ReferenceTable& table)
{
    ReplySlot* const slot = type.create();
    begin_sending(*slot, 2); // one owner for the waiting end, and one for all senders
    slot->listener = new RemoteCaller(call, *slot, type, table);
    table.call_opened(call, *slot);
    return slot;
}

void send_error(std::uint64_t call, AskError const& error, ReferenceTable& table)
{
    table.send_reply(call, encode_error(error, /*was_dropped=*/true, table));
}

} // namespace janus::detail
