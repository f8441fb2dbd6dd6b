#include "wire/remote_caller.hpp"

#include <utility>

#include "wire/error_hint.hpp"
#include "wire/fields.hpp"
#include "wire/references.hpp"
#include "wire/remote_call.hpp"
#include "wire/value_reader.hpp"
#include "wire/value_writer.hpp"

namespace janus::detail {

namespace {

EncodedReply encode_error(AskError const& error, bool is_unused, ReferenceTable& table)
{
    ValueWriter writer(table);
    writer.write(wire_field::error, error);
    if (bool const* const hint = hint_of(error); hint != nullptr && *hint) {
        writer.write(wire_field::error_hint, *hint);
    }
    if (is_unused) {
        writer.write(wire_field::unused, is_unused);
    }
    writer.finish();
    if (writer.failed()) {
        table.report_unsent_reply(writer.reason());
        return encode_error(AskError{AskError::NoReply{}}, is_unused, table);
    }
    return {writer.take_bytes(), {}};
}

EncodedReply encode_reply(ReplySlot const& slot, ReplyWireType const& type, ReferenceTable& table)
{
    AskError const* error = nullptr;
    void const* const value = type.inspect(slot, error);
    if (value == nullptr) {
        return encode_error(*error, slot.is_unused, table);
    }
    ValueWriter writer(table);
    writer.field(wire_field::content, const_cast<void*>(value), *type.content);
    writer.finish();
    if (writer.failed()) {
        table.report_unsent_reply(writer.reason());
        return encode_error(AskError{AskError::NoReply{}}, false, table);
    }
    return {writer.take_bytes(), writer.take_calls()};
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
    table.send_reply(call, encode_error(error, true, table));
}

} // namespace janus::detail
