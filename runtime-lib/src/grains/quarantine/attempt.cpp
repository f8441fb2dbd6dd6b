#include "quarantine/attempt.hpp"

#include "activation/grain_host.hpp"
#include "message/runtime.hpp"
#include "quarantine/idle_marker.hpp"
#include "quarantine/quarantine.hpp"

namespace janus::detail {

bool is_recovered(GrainContext const& grain, Duration due)
{
    Quarantine const* const quarantine = grain.runtime().find<Quarantine>();
    return quarantine != nullptr && due <= quarantine->last_loss();
}

std::optional<LedgerEntry::State> listed_state(GrainContext const& grain, WorkKind kind,
                                               std::string_view name)
{
    Quarantine* const quarantine = grain.runtime().find<Quarantine>();
    if (quarantine == nullptr || !quarantine->has_entries()) {
        return std::nullopt;
    }
    return quarantine->state_of(subject_of(row_of(grain), kind, name));
}

Attempt::Attempt(GrainContext const& grain, RecoveredWork const& work)
{
    Quarantine* const quarantine = grain.runtime().find<Quarantine>();
    if (quarantine == nullptr || grain.type().persist == Persist::never ||
        (grain.route() == nullptr && !grain.host().store().is_shared())) {
        return;
    }
    grain.runtime().begin_pending();
    ticket_.reset(
        &quarantine->open(grain.cell(), {.subject = subject_of(row_of(grain), work.kind, work.name),
                                         .first = work.first,
                                         .last = work.last,
                                         .kind = static_cast<std::uint8_t>(work.kind),
                                         .at = wall_milliseconds(grain.cell()),
                                         .text = String(work.text + ' ' + grain.text())}));
}

AttemptVerdict Attempt::verdict() const
{
    return ticket_ ? ticket_->verdict.load() : AttemptVerdict::run;
}

bool Attempt::covers(std::int64_t number) const
{
    return ticket_ && number >= ticket_->entry.first &&
           number <= (is_waiting() ? ticket_->entry.first : ticket_->entry.last);
}

void Attempt::begin()
{
    JANUS_ASSERT(!is_waiting());
    if (ticket_) {
        ticket_->has_begun = true;
        remove_idle_marker(ticket_->entry.marker);
    }
}

void Attempt::End::operator()(AttemptTicket* ticket) const
{
    if (ticket->has_begun) {
        set_idle_marker(ticket->entry.marker);
    }
    Runtime& runtime = *ticket->cell->runtime;
    runtime.get<Quarantine>().close(*ticket);
    runtime.end_pending();
}

} // namespace janus::detail
