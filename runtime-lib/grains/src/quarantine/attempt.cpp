#include "quarantine/attempt.hpp"

#include "activation/grain_host.hpp"
#include "message/runtime.hpp"
#include "quarantine/quarantine.hpp"

namespace janus::detail {

bool is_recovered(GrainContext const& grain, Timestamp due)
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
    if (grain.runtime().find<Quarantine>() != nullptr && grain.type().persist != Persist::never &&
        (grain.route() != nullptr || grain.host().store().is_shared())) {
        open(grain.cell(), row_of(grain),
             {work.kind, work.name, work.text + ' ' + grain.text(), work.first, work.last});
    }
}

Attempt::Attempt(GrainHost& host, Cell& actor, StoreKey const& row, RecoveredWork const& work)
{
    if (host.runtime().find<Quarantine>() != nullptr &&
        (host.routes != nullptr || host.store().is_shared())) {
        open(actor, row, work);
    }
}

void Attempt::open(Cell& actor, StoreKey const& row, RecoveredWork const& work)
{
    if (!is_background_work(work.kind)) {
        actor.runtime->begin_pending();
    }
    request_.reset(&actor.runtime->get<Quarantine>().open(
        actor, {.subject = subject_of(row, work.kind, work.name),
                .first = work.first,
                .last = work.last,
                .kind = static_cast<std::uint8_t>(work.kind),
                .at = wall_milliseconds(actor),
                .text = String(work.text)}));
}

AttemptVerdict Attempt::verdict() const
{
    return request_ ? request_->verdict.load() : AttemptVerdict::run;
}

bool Attempt::covers(std::int64_t number) const
{
    return request_ && number >= request_->entry.first &&
           number <= (is_waiting() ? request_->entry.first : request_->entry.last);
}

void Attempt::begin()
{
    JANUS_ASSERT(!is_waiting());
    if (request_) {
        request_->has_begun = true;
    }
}

void Attempt::admit_others()
{
    if (request_) {
        request_->admits_others = true;
    }
}

void Attempt::abandon()
{
    if (request_) {
        request_->has_begun = false;
    }
    request_.reset();
}

void Attempt::End::operator()(AttemptRequest* request) const
{
    Runtime& runtime = *request->cell->runtime;
    bool const is_pending = !is_background_work(static_cast<WorkKind>(request->entry.kind));
    runtime.get<Quarantine>().close(*request);
    if (is_pending) {
        runtime.end_pending();
    }
}

} // namespace janus::detail
