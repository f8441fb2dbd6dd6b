#include "grain/incarnation.hpp"

#include <algorithm>

#include <janus/error.hpp>

namespace janus::detail {

std::string GrainActivation::Incarnation::encoded()
{
    StateWriter writer(&unknown);
    grain->encode(writer);
    if (reminders.len() > 0) {
        writer.write_field(reminders_tag, reminders);
    }
    if (writer.failed()) {
        throw EscapedError(Error("StorageFailed", "the state nests too deep to be stored"));
    }
    return writer.take();
}

void GrainActivation::Incarnation::show(StateParts& parts)
{
    grain->show(parts);
    // The runtime touches them between messages, which a journal would take for a change.
    parts.show_whole(reminders_tag, reminders);
}

std::int64_t GrainActivation::Incarnation::next_reminder() const
{
    std::int64_t earliest = 0;
    for (auto const& [name, due, period] : reminders) {
        earliest = earliest == 0 ? due : std::min(earliest, due);
    }
    return earliest;
}

} // namespace janus::detail
