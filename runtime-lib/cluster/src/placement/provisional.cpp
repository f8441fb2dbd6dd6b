// `plan` judges the type, the node and the message before the row is read, and `try_begin` then
// judges the row.

#include "placement/provisional.hpp"

#include <algorithm>

#include <janus/mailbox.hpp>

#include "activation/admission.hpp"
#include "activation/part_kind.hpp"
#include "actor/cold_state.hpp"
#include "codec/change_log.hpp"
#include "commit/grain_bugs.hpp"
#include "message/observation/request_trace.hpp"
#include "peer/cluster_bugs.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

namespace {

// No row with posts can be created and purged in this time.
constexpr Duration max_claim_delay = seconds(1);

// An incarnation that only reads is forgotten, which the program must not be able to notice.
bool may_be_forgotten(GrainType const& type)
{
    return type.persist == Persist::turn && !type.has_transient_state && !type.has_session &&
           !type.has_deactivation_hook && !type.has_migration_hook && type.part_code == nullptr &&
           type.expiry == Duration() && !type.has_tables;
}

bool is_node_at_ease(RouteContext const& context)
{
    Placement& placement = context.placement;
    return !context.runtime().is_starting && !placement.is_draining &&
           !placement.host.is_stopping() &&
           placement.host.memory_guard.admission() == MemoryGuard::Admission::open;
}

// Returns null unless one message is all that needs the grain's host.
Envelope* only_message(RouteContext const& context)
{
    Cell& cell = context.cell();
    absorb(cell);
    bool const is_alone =
        has_message(cell) && cell.queue->next == nullptr && !context.is_activation_wanted &&
        !context.is_watched() && !cell.cold_state->stop_requested && !context.state &&
        (context.pending_if_any() == nullptr || context.pending_if_any()->is_empty());
    return is_alone ? cell.queue : nullptr;
}

std::size_t hash_of_name(GrainType const& type, std::string_view key)
{
    return std::hash<std::string_view>()(type.name) * 31 + std::hash<std::string_view>()(key);
}

} // namespace

std::unique_ptr<Provisional> Provisional::plan(RouteContext& context)
{
    GrainType const& type = context.grain.type();
    if (type.repeatable_messages.empty() || !may_be_forgotten(type) || !is_node_at_ease(context) ||
        !context.placement.can_activate(context.grain)) {
        return nullptr;
    }
    Envelope* const message = only_message(context);
    if (message == nullptr || !(is_ask(*message) || is_plain_send(*message))) {
        return nullptr;
    }
    PartKind const* const kind = kind_for_request(*message);
    LateClaim const rule = kind != nullptr ? kind->late_claim_for(*message) : LateClaim::allowed;
    if (rule == LateClaim::refused) {
        return nullptr;
    }
    std::string const name =
        kind != nullptr ? kind->name_of_call(*message) : name_of_message(*message);
    auto const is_in = [&](auto const& names) { return std::ranges::count(names, name) != 0; };
    bool const needs_row = rule == LateClaim::needs_row || is_in(type.atomic_messages);
    RecentHashes& recent = context.placement.claims_first;
    if (!is_in(type.repeatable_messages) ||
        recent.contains(hash_of_name(type, context.grain.key()), context.now()) ||
        (needs_row && recent.contains(hash_of_name(type, {}), context.now()))) {
        return nullptr;
    }
    auto planned = std::make_unique<Provisional>(context);
    planned->needs_row_ = needs_row;
    planned->only_reads_ = !needs_row && !is_in(type.writing_messages);
    planned->claim = {message, message->slot,
                      message->slot != 0 ? share(*request_slot(message->slot)) : nullptr,
                      context.now() + max_claim_delay};
    return planned;
}

Provisional::~Provisional()
{
    if (context_.grain.deferred_claim == &claim) {
        context_.grain.deferred_claim = nullptr;
    }
}

bool Provisional::try_begin(LoadResult& found, FormerOwners const& former)
{
    GrainType const& type = context_.grain.type();
    RecentHashes& recent = context_.placement.claims_first;
    StoreRow& row = found.row;
    if (found.status != StoreStatus::done || !is_vacant(row, former) || row.omitted_bytes != 0) {
        return false;
    }
    context_.placement.defers_claims = true;
    // Without a `write_id`, a late write could succeed after the grain has settled and been purged.
    // The type's next transactions will probably create grains too, so they do not read first.
    if (row.etag == 0 && needs_row_) {
        recent.add(hash_of_name(type, {}), context_.now());
        return false;
    }
    // A caller may be asking to learn whether its write was lost with a node. Only a claim keeps
    // that write from succeeding afterwards, and the row need not name that node yet.
    auto const membership = context_.placement.membership();
    Member const* const owner = membership->find(row.owner);
    claim.must_write = ((owner != nullptr && owner->status == Member::dead) ||
                        context_.now() < context_.placement.fences_until.load()) &&
                       !context_.runtime().should_inject(bugs::reads_without_fencing);
    if (claim.must_write && only_reads_) {
        return false;
    }
    bool const is_own_version =
        !row.has_fields() ||
        (row.revision == type.revision &&
         !StateVersion{row.revision, layout_in_trailer(row.bytes)}.has_fields_unknown_to(
             StateVersion::of(type)));
    Envelope const* const message = only_message(context_);
    if (message != nullptr && context_.runtime().should_inject(bugs::reads_for_later_message)) {
        claim.message = message;
        claim.slot = message->slot;
    }
    if (!is_own_version || row.next_reminder.is_set() || message == nullptr ||
        !claim.is_for(*message) || context_.now() > claim.deadline || !is_node_at_ease(context_)) {
        return false;
    }
    recent.add(hash_of_name(type, context_.grain.key()), context_.now());
    claim.row = {row.owner, row.write_id, context_.self};
    row.owner = context_.self;
    ++row.epoch;
    row_ = std::move(row);
    context_.grain.deferred_claim = &claim;
    return true;
}

LoadResult Provisional::take_row()
{
    std::string bytes = std::exchange(row_.bytes, {});
    LoadResult result{StoreStatus::done, row_};
    result.row.bytes = std::move(bytes);
    return result;
}

} // namespace janus::detail
