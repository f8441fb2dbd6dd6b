#include "wire/remote_call.hpp"

#include <janus/detail/scheduler/current.hpp>
#include <janus/option.hpp>

#include "wire/error_hint.hpp"
#include "wire/fields.hpp"
#include "wire/value_reader.hpp"

namespace janus::detail {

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
        bool is_unused = false;
        reader.read(wire_field::unused, is_unused);
        if (is_unused) {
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

} // namespace janus::detail
