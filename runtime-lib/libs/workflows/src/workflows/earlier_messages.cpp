#include "workflows/earlier_messages.hpp"

#include <janus/mailbox.hpp>

#include "activation/incarnation.hpp"
#include "message/mailbox/receiving.hpp"

namespace janus::detail {

static std::uint32_t taken_messages_of(GrainActivation const& grain)
{
    return grain.incarnation().scheduler().taken_messages();
}

EarlierMessages::EarlierMessages(GrainActivation& grain)
    : grain_(grain), first_(taken_messages_of(grain))
{
    absorb(grain.cell());
    for (Envelope const* next = grain.cell().queue; next != nullptr; next = next->next) {
        ++count_;
    }
}

bool EarlierMessages::are_taken() const
{
    return taken_messages_of(grain_) - first_ >= count_;
}

// A request whose caller has given up leaves the mailbox without being counted.
bool EarlierMessages::try_finish()
{
    if (grain_.parts.need(PartNeed::turn)) {
        return false;
    }
    std::uint32_t const taken = taken_messages_of(grain_);
    return are_taken() || (!has_message(grain_.cell()) && taken_messages_of(grain_) == taken);
}

} // namespace janus::detail
