#include "grain/incarnation.hpp"

#include <janus/error.hpp>

namespace janus::detail {

std::string GrainActivation::Incarnation::encoded()
{
    StateWriter writer(&unknown);
    grain->encode(writer);
    if (!reminders.is_empty()) {
        writer.write_field(Reminders::tag, reminders.stored);
    }
    if (writer.failed()) {
        throw EscapedError(Error("StorageFailed", "the state nests too deep to be stored"));
    }
    return writer.take();
}

void GrainActivation::Incarnation::show(StateParts& parts)
{
    grain->show(parts);
    // The reminders get no journal, because it would count the runtime's accesses between messages
    // as changes.
    parts.show_whole(Reminders::tag, reminders.stored);
}

} // namespace janus::detail
