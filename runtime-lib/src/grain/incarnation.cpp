#include "grain/incarnation.hpp"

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
    parts.show(reminders_tag, reminders);
}

} // namespace janus::detail
