// Converts a write for its journey, waits for its verdict, and settles the row after any doubt.

#include "transactions/handover.hpp"

#include <optional>

#include "commit/commit_queue.hpp"
#include "commit/deferred_claim.hpp"
#include "commit/store_gate.hpp"
#include "delivery/grain_ids.hpp"
#include "message/runtime.hpp"
#include "seams/backoff.hpp"
#include "store/tables.hpp"
#include "task/until.hpp"
#include "transactions/transaction_bugs.hpp"

namespace janus::detail {

TransactionMetrics::TransactionMetrics(MetricFamily::Registry& registry)
    : attempts(registry, "janus_transactions_total",
               "Attempts at transactions that grains on this node have initiated.",
               {MetricLabel{"outcome", {"committed", "refused", "failed", "repeated"}}}),
      events(registry, "janus_transaction_events_total",
             "What has happened to the grains on this node in transactions.",
             {MetricLabel{"event", {"conflict", "write_kept", "settled"}}}),
      held_grains(registry, "janus_held_grains",
                  "Grains that run nothing else until their transaction has ended.")
{}

// -- The write travels

namespace {

List<HandedTable> to_handed_tables(StoreWrite const& write)
{
    List<HandedTable> tables;
    for (MergedTableChange const& change : table_changes_of(write)) {
        HandedTable table{change.table, change.clears};
        for (auto const* const entry : change.entries) {
            auto const& [key, value] = *entry;
            table.entries.push({Bytes(std::string_view(key)),
                                value ? Option<Bytes>(Bytes(std::string_view(*value))) : none});
        }
        tables.push(std::move(table));
    }
    return tables;
}

std::shared_ptr<TableWrite> to_table_write(List<HandedTable> const& tables)
{
    auto write = std::make_shared<TableWrite>();
    TableChanges changes;
    for (HandedTable const& table : tables) {
        TableChange& change = changes[table.tag] = {table.clears};
        for (auto const& [key, value] : table.entries) {
            auto& changed = change.entries[std::string(key.view())];
            if (value.is_some()) {
                changed = value->view();
            }
            write->bytes += key.view().size() + (changed ? changed->size() : 0);
        }
    }
    write->commits.push_back(std::make_shared<TableChanges const>(std::move(changes)));
    return write;
}

} // namespace

HandedWrite to_handed_write(GrainContext const& grain, StoreWrite const& write)
{
    WriteClaim const claim = write.claim.value_or(WriteClaim());
    bool const has_tables =
        write.tables && !grain.runtime().should_inject(bugs::hands_over_no_entries);
    return {.grain = id_of(grain),
            .owner = write.claim ? claim.to : grain.storage().store().owner(),
            .epoch = has_tables ? 0 : write.epoch,
            .expect_etag = write.expect_etag,
            .write_id = write.write_id,
            .checksum = write.checksum,
            .stored_at = write.stored_at.millis(),
            .next_reminder = write.next_reminder.millis(),
            .purge_at = write.purge_at.millis(),
            .revision = write.revision,
            .erase = write.erase,
            .appends = write.appends,
            .bytes = Bytes(std::string_view(write.bytes.str())),
            .indexed_columns = Bytes(std::string_view(write.columns.indexed)),
            .plain_columns = Bytes(std::string_view(write.columns.plain)),
            .claims = write.claim.has_value(),
            .former_owner = claim.from,
            .former_write_id = claim.write_id,
            .retires_tables = write.retires_tables,
            .tables = has_tables ? to_handed_tables(write) : List<HandedTable>(),
            .epoch_with_tables = has_tables ? write.epoch : 0};
}

std::shared_ptr<std::vector<GuestWrite>> to_guests(List<HandedWrite> const& writes)
{
    if (writes.is_empty()) {
        return nullptr;
    }
    auto guests = std::make_shared<std::vector<GuestWrite>>();
    for (HandedWrite const& one : writes) {
        StoreWrite write{.key = {one.grain.type.to_std(), std::string(one.grain.key.view())},
                         .expect_etag = one.expect_etag,
                         .epoch = one.epoch,
                         .write_id = one.write_id,
                         .stored_at = RowTime(one.stored_at),
                         .revision = one.revision,
                         .next_reminder = RowTime(one.next_reminder),
                         .erase = one.erase,
                         .appends = one.appends,
                         .checksum = one.checksum,
                         .bytes = std::string(one.bytes.view()),
                         .columns = {std::string(one.indexed_columns.view()),
                                     std::string(one.plain_columns.view())},
                         .purge_at = RowTime(one.purge_at),
                         .retires_tables = one.retires_tables};
        if (!one.tables.is_empty()) {
            write.epoch = one.epoch_with_tables;
            write.tables = to_table_write(one.tables);
        }
        if (one.claims) {
            write.claim = {one.former_owner, one.former_write_id, one.owner};
        }
        guests->push_back({std::move(write), one.owner});
    }
    return guests;
}

// -- Doubt is removed

namespace {

// A row without fields gets a new time, so that the purge keeps it for a whole period from now.
StoreWrite unchanged_write_of(GrainContext const& grain, StoreRow row, std::uint64_t epoch)
{
    return {.key = row_of(grain),
            .expect_etag = row.etag,
            .epoch = epoch,
            .write_id = row.write_id,
            .stored_at = row.has_fields() ? row.stored_at : RowTime(wall_time(grain)),
            .revision = row.revision,
            .next_reminder = row.next_reminder,
            .erase = !row.has_state,
            .checksum = row.checksum,
            .bytes = std::move(row.bytes),
            .columns = std::move(row.columns)};
}

// Writes the row back unchanged until that succeeds. This raises the etag, so the write that was
// handed over has either been stored or never can be, and the row's `write_id` says which. Unlike a
// read, it also waits for a synchronous standby.
PolledTask<CommitResult> settle_row(GrainContext const& grain, Handover& handover)
{
    grain.runtime().get<TransactionMetrics>().events.increment("settled");
    StoreWrite const& write = handover.write;
    if (write.claim) {
        PolledTask<LoadResult> claiming = settle_claim(grain, write);
        LoadResult found = co_await claiming;
        if (found.status != StoreStatus::done) {
            co_return CommitResult{StoreStatus::unknown, 0, std::move(found.failure)};
        }
        if (found.row.write_id != write.write_id) {
            co_return CommitResult{StoreStatus::done, write.expect_etag};
        }
    }
    std::uint8_t const kind_unless_stored = handover.verdict.kind;
    Store& store = grain.storage().store();
    StoreRetry retry(grain, StoreAccess::write);
    std::optional<std::uint64_t> former_id; // of the write on which the grain's state rests
    for (std::optional<std::uint64_t> refused_etag;;) {
        Completion<LoadResult> reading(grain.cell());
        store.read(row_of(grain), reading.callback());
        LoadResult found = co_await reading;
        CommitResult result{found.status, found.row.etag, std::move(found.failure)};
        if (std::uint64_t const etag = found.row.etag; found.status == StoreStatus::done) {
            bool const is_stored = found.row.write_id == write.write_id;
            former_id = etag == write.expect_etag ? found.row.write_id : former_id;
            if (refused_etag == etag || (etag != 0 && found.row.epoch != write.epoch) ||
                (!is_stored && former_id != found.row.write_id)) {
                co_return CommitResult{
                    StoreStatus::unknown,
                    0,
                    {"another process has taken the row over or written it", true}};
            }
            handover.verdict.kind = kind_unless_stored;
            if (is_stored && !grain.runtime().should_inject(bugs::settling_always_undoes)) {
                handover.verdict.kind = TransactionVerdict::done;
            }
            if (grain.runtime().should_inject(bugs::settling_only_reads)) {
                co_return result;
            }
            Completion<CommitResult> writing(grain.cell());
            store.commit(unchanged_write_of(grain, std::move(found.row), write.epoch),
                         writing.callback());
            result = co_await writing;
            if (result.status == StoreStatus::done) {
                grain.note_store_success(StoreAccess::write);
                co_return CommitResult{StoreStatus::done, etag + 1};
            }
            if (result.status == StoreStatus::conflict) {
                refused_etag = etag;
                continue;
            }
        }
        if (!is_transient(result)) {
            result.status = StoreStatus::unknown;
            co_return result;
        }
        retry.back_off(result.failure);
        co_await until([&] { return retry.is_due(); });
    }
}

// A committer repeats its write within a second of the store's return.
constexpr Duration time_after_outage = seconds(2);
// A read that takes longer shows that a commit may still be waiting in the store.
constexpr Duration max_quick_read = milliseconds(250);
// The failures of other requests may concern another row, and must not hold a grain for ever.
constexpr Duration max_wait_for_store = minutes(1);

// Settling would fail a commit that only waits for the store, and would restart its grain. This
// task therefore ends only when `is_decided`, or when that commit has had its chance.
PolledTask<> outwait_store(GrainContext const& grain, std::function<bool()> is_decided)
{
    for (Duration const end = grain.now() + max_wait_for_store;
         !is_decided() && grain.now() < end;) {
        Duration const began = grain.now();
        Completion<LoadResult> reading(grain.cell());
        grain.storage().store().read({row_of(grain), 0}, reading.callback());
        co_await until([&] { return is_decided() || reading.is_done(); });
        if (is_decided() ||
            (!is_transient(reading.result()) && grain.now() - began <= max_quick_read &&
             !grain.storage().outage().has_failed_within(time_after_outage))) {
            co_return;
        }
        Countdown const pause(grain.cell(), time_after_outage);
        co_await until([&] { return is_decided(); }, pause);
    }
}

} // namespace

// -- The verdict arrives, or does not

// The limit doubles so that a slow transaction ends too. Conflicts do not count, because many of
// them can pass in a short time.
Duration hold_limit_of(TransactionRequest const& request)
{
    return is_hold_limit_off ? days(1)
                             : exponential_delay(seconds(1), minutes(1), request.timeouts);
}

bool is_contended(GrainContext const& grain)
{
    return grain.deferred_claim != nullptr && grain.deferred_claim->is_contended;
}

TransactionVerdict verdict_in(Result<TransactionVerdict> const* reply)
{
    if (reply != nullptr && reply->is_ok()) {
        return **reply;
    }
    AskError const error = reply != nullptr ? reply->error() : AskError{AskError::Timeout{}};
    bool const has_crashed = holds<AskError::ActorCrashed>(error);
    return {has_crashed ? TransactionVerdict::failed : TransactionVerdict::again, error,
            is_unstorable(error)};
}

// The next grain marks the request as executed before its handler runs.
PolledTask<CommitResult> await_verdict(GrainContext const& grain,
                                       std::shared_ptr<Handover> handover,
                                       AwaitedReply<TransactionVerdict> reply, Duration limit)
{
    Countdown const deadline(grain.cell(), limit);
    co_await until([&] { return reply.result() != nullptr || is_contended(grain); }, deadline);
    auto const is_certain = [&] {
        return reply.result() != nullptr
                   ? reply.result()->is_ok() || !reply.result()->error().maybe_executed()
                   : deadline.has_ended() &&
                         grain.runtime().should_inject(bugs::timeout_undoes_turn);
    };
    if (reply.result() == nullptr) {
        PolledTask<> waiting =
            outwait_store(grain, [&] { return is_certain() || is_contended(grain); });
        co_await waiting;
    }
    handover->verdict = verdict_in(reply.result());
    if (is_certain()) {
        bool const is_stored = handover->verdict.kind == TransactionVerdict::done;
        co_return CommitResult{StoreStatus::done,
                               handover->write.expect_etag + (is_stored ? 1 : 0)};
    }
    PolledTask<CommitResult> settling = settle_row(grain, *handover);
    CommitResult settled = co_await settling;
    co_return settled;
}

// Settling waits out a failure of the store, and finds out whether a conflict was this row's own.
PolledTask<CommitResult> commit_group(GrainContext const& grain, std::shared_ptr<Handover> handover,
                                      String unique_field)
{
    Completion<CommitResult> writing(grain.cell());
    grain.storage().store().commit(handover->write, writing.callback());
    CommitResult const result = co_await writing;
    bool const is_duplicate = result.status == StoreStatus::duplicate;
    if (result.status == StoreStatus::done ||
        (is_duplicate && grain.runtime().should_inject(bugs::keeps_duplicate_turn))) {
        grain.note_store_success(StoreAccess::write);
        handover->verdict.kind = TransactionVerdict::done;
        co_return CommitResult{StoreStatus::done, handover->write.expect_etag + 1};
    }
    if (result.status == StoreStatus::conflict && handover->write.claim) {
        co_return CommitResult{StoreStatus::done, handover->write.expect_etag};
    }
    handover->verdict.is_unstorable = is_duplicate || !is_transient(result);
    if (is_duplicate) {
        handover->verdict.error = {AskError::UniqueViolation{std::move(unique_field)}};
        co_return CommitResult{StoreStatus::done, handover->write.expect_etag};
    }
    PolledTask<CommitResult> settling = settle_row(grain, *handover);
    CommitResult settled = co_await settling;
    co_return settled;
}

} // namespace janus::detail
