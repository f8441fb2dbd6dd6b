// Forwards a grain's questions about its shard and the time to the objects of its node.

#include "commit/grain_context.hpp"

#include <fmt/format.h>

#include <janus/detail/message/timer.hpp>

#include "commit/deferred_claim.hpp"
#include "commit/store_gate.hpp"
#include "message/dead_letter.hpp"
#include "message/runtime.hpp"
#include "store/hashes.hpp"
#include "store/store_health.hpp"

namespace janus::detail {

std::string GrainContext::text() const
{
    return std::string(shown_name(type_.name)) + type_.key_text(key_);
}

Duration GrainContext::now() const
{
    return milliseconds(now_milliseconds(cell_));
}

std::size_t GrainContext::store_shard() const
{
    return shard_of(key_, storage_.store_gates().shard_count());
}

StoreGate& GrainContext::store_gate() const
{
    return storage_.store_gates()[store_shard()];
}

bool GrainContext::is_store_away(StoreAccess access) const
{
    return storage_.outage().has_retries() && storage_.outage().is_away(access, store_shard());
}

void GrainContext::note_store_success(StoreAccess access) const
{
    storage_.outage().note_success(access, store_shard());
}

bool GrainContext::owns_row() const
{
    return deferred_claim == nullptr || deferred_claim->stage == DeferredClaim::Stage::stored;
}

Timestamp wall_time(GrainContext const& grain)
{
    return grain.runtime().clock().wall_time();
}

std::int64_t wall_milliseconds(Cell const& cell)
{
    return cell.runtime->clock().confirmed_time().millis();
}

// The confirmed time can lag behind the wall clock, and no timer fires when it catches up. A due
// time between the two is therefore polled each second.
std::int64_t milliseconds_until(Cell const& cell, std::int64_t due_time)
{
    std::int64_t const if_confirmed = due_time - cell.runtime->clock().wall_time().millis();
    return std::max(if_confirmed,
                    std::min(due_time - wall_milliseconds(cell), seconds(1).millis()));
}

void log_dead_letter(GrainContext const& grain, std::string const& message, AskError const& error)
{
    report_dead_letter(
        grain.runtime(), "failed",
        fmt::format("{} to {}, which failed with {}", message, grain.text(), error.name().view()));
}

} // namespace janus::detail
