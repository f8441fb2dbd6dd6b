#include "grain/grain_state.hpp"

#include <janus/codec.hpp>
#include <janus/detail/codec/state_parts.hpp>
#include <janus/error.hpp>

namespace janus::detail {

std::string GrainState::encoded()
{
    StateWriter writer(&unknown);
    object->encode(writer);
    reminders.write(writer);
    if (writer.failed()) {
        throw EscapedError(Error("StorageFailed", "the state nests too deep to be stored"));
    }
    return writer.take();
}

void GrainState::show(StateParts& parts)
{
    object->show(parts);
    reminders.show(parts);
}

bool GrainState::has_changed(Moment moment)
{
    if (is_untouched && !reminders_changed) {
        return false;
    }
    return row.contents.has_changed(*this, moment) || reminders_changed;
}

// The changes that followed an `erase` replace the row instead of leaving it erased.
std::optional<StoreWrite> GrainState::take_write(Moment moment, bool includes_changes)
{
    std::unique_ptr<std::string> const erased = std::move(erased_);
    if (erased) {
        row.contents.restart(std::move(*erased));
        newer_revision = 0;
    }
    std::optional<StoreWrite> write;
    if (includes_changes && has_changed(moment)) {
        row.contents.write(*this, moment, write.emplace());
        reminders_changed = false;
        write->next_reminder = reminders.earliest();
    } else if (erased) {
        write.emplace().erase = true;
    }
    return write;
}

void GrainState::reload()
{
    StateReader reader{std::string_view(row.contents.rewind())};
    erased_.reset();
    reminders = {};
    reminders.read(reader);
    object->decode(reader);
    unknown = reader.take_unknown();
}

void GrainState::erase(bool is_durable)
{
    object->construct();
    unknown = {};
    if (session != nullptr) {
        session->erase_unknown_fields();
    }
    reminders = {};
    reminders_changed = false;
    if (is_durable) {
        erased_ = std::make_unique<std::string>(encoded());
    }
}

} // namespace janus::detail
