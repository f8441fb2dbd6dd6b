#include "tables/page_reading.hpp"

#include <coroutine>
#include <utility>

#include "actor/failure.hpp"
#include "commit/grain_metrics.hpp"
#include "commit/store_gate.hpp"
#include "message/runtime.hpp"
#include "task/until.hpp"

namespace janus::detail {

namespace {

// Suspends the grain until the condition holds. No stop or timeout cuts that wait short, as for a
// commit.
template <class Condition> class [[nodiscard]] EntriesWait : Waiter {
public:
    EntriesWait(Cell& cell, Condition holds)
        : Waiter{.ready = &is_ready, .waits_for = WaitsFor::entries}, cell_(cell), holds_(holds)
    {}

    bool await_ready() const { return holds_(); }
    void await_suspend(std::coroutine_handle<> caller) noexcept { suspend(cell_, caller, *this); }
    void await_resume() const noexcept {}

private:
    static bool is_ready(Waiter const& waiter) noexcept
    {
        return static_cast<EntriesWait const&>(waiter).holds_();
    }

    Cell& cell_;
    Condition holds_;
};

Task<EntryPage> read_from_store(GrainActivation& grain, EntryQuery const& query)
{
    StoreTables& store = *grain.storage().store().features().tables;
    for (StoreRetry retry(grain, StoreAccess::read);;) {
        Completion<EntryPage> const reading(grain.cell());
        store.read_entries(query, reading.callback());
        EntriesWait waiting(grain.cell(), [&] { return reading.is_done(); });
        co_await waiting;
        if (!is_transient(reading.result())) {
            grain.note_store_success(StoreAccess::read);
            grain.runtime().get<TableMetrics>().reads.increment("store");
            co_return std::move(reading.result());
        }
        grain.runtime().get<GrainMetrics>().store_errors.increment("load");
        retry.back_off(reading.result().failure);
        EntriesWait pausing(grain.cell(), [&] { return retry.is_due(); });
        co_await pausing;
    }
}

// The runtime ends the incarnation, because the grain's code could catch an exception and go on.
Task<> end_incarnation_for(GrainActivation& grain, EntryPage const& page)
{
    bool const is_damaged = page.status != StoreStatus::done;
    grain.storage().outage().report_permanent(
        grain.text(), is_damaged ? page.failure
                                 : StoreFailure{"another process has written a grain that is "
                                                "active here, or the store has lost writes.",
                                                /*is_row_specific=*/true});
    grain.incarnation().fail(AskError{AskError::StorageFailed{
        .maybe_committed = grain.incarnation().committer().has_committed_mid_turn(),
        .is_permanent = {is_damaged}}});
    EntriesWait forever(grain.cell(), [] { return false; });
    co_await forever;
}

// Makes `key` the last key of the range, in the direction of the read.
void end_at(KeyRange& keys, std::string const& key, bool is_descending)
{
    if (is_descending) {
        keys.low = key;
    } else {
        keys.high = key_after(key);
    }
}

// The page ends early if the change adds more than the query allows, so that going through many new
// entries takes linear time.
void lay_over(TablePage& page, TableChange const& change, EntryQuery const& query)
{
    std::size_t count = 0;
    std::size_t bytes = 0;
    visit_range(change.entries, KeyRange(page.keys), query.is_descending, [&](auto const& entry) {
        auto const& [key, value] = entry;
        if (!value) {
            page.entries.erase(key);
            return true;
        }
        page.entries.insert_or_assign(key, *value);
        bytes += value->size();
        if (++count < query.limit && bytes < query.max_bytes) {
            return true;
        }
        end_at(page.keys, key, query.is_descending);
        return false;
    });
}

} // namespace

// The snapshot may or may not have the commits in flight. Laying all of them over it gives the same
// result either way.
Task<TablePage> read_page(GrainActivation& grain, EntryQuery query)
{
    GrainTables& tables = GrainTables::of(grain);
    tables.forget_confirmed(grain.incarnation().committer());
    std::vector<TableChange const*> const changes = tables.changes_of(query.table);
    TablePage page{query.keys, {}};
    if (changes.empty() || !changes.front()->clears) {
        Task<EntryPage> reading = read_from_store(grain, query);
        EntryPage stored = co_await reading;
        if (stored.status != StoreStatus::done || !tables.is_own_write(stored.write_id)) {
            Task<> ending = end_incarnation_for(grain, stored);
            co_await ending;
        }
        if (stored.is_full) {
            end_at(page.keys, stored.entries.back().key, query.is_descending);
        }
        for (StoredEntry& entry : stored.entries) {
            page.entries.emplace_hint(query.is_descending ? page.entries.begin()
                                                          : page.entries.end(),
                                      std::move(entry.key), std::move(entry.value));
        }
    }
    for (TableChange const* const change : changes) {
        lay_over(page, *change, query);
    }
    page.entries.erase(page.entries.begin(), page.entries.lower_bound(page.keys.low));
    page.entries.erase(page.entries.lower_bound(page.keys.high), page.entries.end());
    co_return page;
}

} // namespace janus::detail
