// MemoryRows::Table holds the rows, and each owner uses them through a MemoryRows::View, which is a
// Store. Every request runs under one lock, and completes inside the call.

#include "store/memory_store.hpp"

#include <set>
#include <utility>

#include "seams/lock.hpp"
#include "store/member_table.hpp"
#include "store/purging.hpp"
#include "store/store_engine.hpp"
#include "store/view/memory_views.hpp"

namespace janus::detail {

struct MemoryRows::Table {
    static bool is_candidate(StoreRow const& row)
    {
        return !row.has_fields() || row.purge_at.is_set();
    }
    void index(StoreKey const& key, StoreRow const& row)
    {
        if (is_candidate(row) && !is_index_stale) {
            candidates.insert({row.purge_at, key});
        }
    }

    Lock lock;
    std::map<StoreKey, StoreRow> rows;
    UniqueIndexes unique_indexes;
    // A listing removes the entries that no longer match their rows. A row that `load` has claimed
    // needs no entry, because its grain releases it.
    std::set<PurgePosition> candidates;
    bool is_index_stale = false;
    std::atomic<Timestamp> deleted_logical_time{Timestamp()};
};

// The store of one owner. Despite its name, it is unrelated to the views of `@view`.
class MemoryRows::View final : public Store, public StoreViews, public StorePurging {
public:
    View(std::shared_ptr<Table> table, std::uint64_t owner)
        : table_(std::move(table)), rows_(table_->rows), owner_(owner)
    {}

    void read(StoreKey key, Loaded done) override
    {
        done(locked([&] {
            return LoadResult{StoreStatus::done, rows_.contains(key) ? rows_[key] : StoreRow()};
        }));
    }
    void locate(StoreKey key, Loaded done) override { read(std::move(key), std::move(done)); }

    void claim(StoreClaim claim, Loaded done) override
    {
        done(locked([&] {
            StoreRow& row = rows_[claim.key];
            table_->index(claim.key, row);
            if (claim.from_any ? is_vacant(row, *claim.from_any)
                               : row.owner == claim.from && row.epoch == claim.epoch) {
                return take_over(row, claim.to != 0 ? claim.to : owner_);
            }
            return claim.from_any ? LoadResult{StoreStatus::done, row}
                                  : LoadResult{StoreStatus::conflict, {}};
        }));
    }
    void load(StoreKey key, Loaded done) override
    {
        done(locked([&] {
            StoreRow& row = rows_[key];
            return row.owner == owner_ ? LoadResult{StoreStatus::done, row}
                                       : take_over(row, owner_);
        }));
    }
    void commit(StoreWrite write, Committed done) override
    {
        std::function<void()> notify;
        CommitResult result = locked([&] {
            StoreRow& row = rows_[write.key];
            CommitResult outcome = check_conditions(row, write);
            bool has_new_candidate = false;
            if (outcome.status == StoreStatus::done) {
                has_new_candidate = apply(row, write);
                for (GuestWrite const& guest : guests_of(write)) {
                    has_new_candidate |= apply(rows_.at(guest.write.key), guest.write);
                }
            } else if (row.etag == 0) { // the lookup may have created the row
                table_->index(write.key, row);
                has_new_candidate = true;
            }
            if (has_new_candidate) {
                notify.swap(notify_);
            }
            return outcome;
        });
        if (notify) {
            notify();
        }
        done(std::move(result));
    }
    void list_candidates(CandidateQuery query, CandidatesListed done) override
    {
        done(locked([&] {
            if (std::exchange(table_->is_index_stale, false)) {
                for (auto const& [key, row] : rows_) {
                    table_->index(key, row);
                }
            }
            CandidatePage page{StoreStatus::done};
            auto next = table_->candidates.upper_bound(query.after);
            while (next != table_->candidates.end() && next->purge_at <= query.until &&
                   page.rows.size() < query.limit) {
                auto const found = rows_.find(next->stored_key);
                if (found == rows_.end() || !Table::is_candidate(found->second) ||
                    found->second.purge_at != next->purge_at) {
                    next = table_->candidates.erase(next);
                } else {
                    page.rows.push_back(
                        {found->first, *next++, found->second.stored_at, found->second.owner});
                }
            }
            return page;
        }));
    }
    void edit(RowEdit change, Committed done) override
    {
        done(locked([&]() -> CommitResult {
            auto const version = [](StoreRow const& row) {
                return std::tie(row.owner, row.epoch, row.etag, row.write_id);
            };
            auto const found = rows_.find(change.key);
            if (found == rows_.end() || version(found->second) != version(change.row)) {
                return {StoreStatus::conflict};
            }
            StoreRow& row = found->second;
            table_->candidates.erase({row.purge_at, change.key});
            if (change.kind == RowEdit::Kind::remove) {
                rows_.erase(found);
                table_->deleted_logical_time =
                    std::max(table_->deleted_logical_time.load(), change.logical_time);
                return {StoreStatus::done};
            }
            if (change.kind == RowEdit::Kind::rewrite) {
                row.bytes = change.row.bytes;
                row.checksum = change.row.checksum;
                row.revision = change.row.revision;
                row.stored_at = change.row.stored_at;
                ++row.etag;
            }
            row.purge_at = change.row.purge_at;
            table_->index(change.key, row);
            return {StoreStatus::done};
        }));
    }
    Timestamp deleted_logical_time() const override { return table_->deleted_logical_time; }
    bool try_notify_once(std::function<void()> notify) override
    {
        locked([&] { notify_.swap(notify); });
        return true;
    }
    void release(StoreKey key) override
    {
        LockGuard const guard(table_->lock);
        auto const found = rows_.find(key);
        if (found != rows_.end() && found->second.owner == owner_ && found->second.etag == 0) {
            rows_.erase(found);
        }
    }
    void list(StoreKey from, std::size_t limit, Listed done) override
    {
        done(locked([&] {
            ListResult found{StoreStatus::done};
            for (auto row = rows_.lower_bound(from);
                 row != rows_.end() && found.keys.size() < limit; ++row) {
                if (row->second.has_state) {
                    found.keys.push_back(row->first);
                    found.revisions.push_back(row->second.revision);
                    found.times.push_back({row->second.stored_at, row->second.next_reminder});
                }
            }
            return found;
        }));
    }
    void due(std::int64_t from, std::int64_t until, std::size_t limit, Listed done) override
    {
        done(locked([&] {
            std::multimap<std::int64_t, StoreKey> all;
            for (auto const& [key, row] : rows_) {
                if (std::int64_t const time = row.next_reminder.millis();
                    time != 0 && time >= from && time <= until) {
                    all.emplace(time, key);
                }
            }
            ListResult found{StoreStatus::done};
            for (auto one = all.begin(); one != all.end() && found.keys.size() < limit; ++one) {
                found.keys.push_back(one->second);
                found.last_due = one->first;
            }
            return found;
        }));
    }
    void use_view(ViewRequest const& request, ViewUsed done) override
    {
        done(locked([&] { return run_in_memory(request, rows_, table_->unique_indexes); }));
    }
    StoreFeatures features() override { return {.views = this, .purging = this}; }
    bool is_shared() const override { return false; }
    std::uint64_t owner() const override { return owner_; }
    void renew_owner() override { owner_ += std::uint64_t{1} << 32; }
    std::unique_ptr<MemberTable> open_members() override
    {
        throw StoreError("the nodes of a cluster cannot share the store 'memory'\n"
                         "Give all of them the same file or database URL with --store.");
    }

private:
    // Callers run their callbacks outside this lock, because a callback may call the store again.
    template <class F> auto locked(F work) -> decltype(work())
    {
        LockGuard const guard(table_->lock);
        return work();
    }
    static bool is_as_expected(StoreRow const& row, StoreWrite const& write, std::uint64_t owner)
    {
        return row.owner == owner && row.etag == write.expect_etag && row.epoch == write.epoch;
    }
    // Returns the result that the write and its guests will have, and changes nothing.
    CommitResult check_conditions(StoreRow const& row, StoreWrite const& write) const
    {
        if (!is_as_expected(row, write, owner_) || (write.guests && !are_guests_current(write))) {
            return {StoreStatus::conflict, row.etag};
        }
        if (auto const index = find_violated_index(rows_, table_->unique_indexes, write)) {
            return refused_as_duplicate("memory", *index);
        }
        return {StoreStatus::done, row.etag + 1};
    }
    bool are_guests_current(StoreWrite const& write) const
    {
        std::set<StoreKey> seen{write.key};
        return std::ranges::all_of(*write.guests, [&](GuestWrite const& guest) {
            auto const found = rows_.find(guest.write.key);
            return found != rows_.end() && seen.insert(found->first).second &&
                   is_as_expected(found->second, guest.write, guest.owner);
        });
    }
    // Returns whether the row is a candidate for the purge afterwards.
    bool apply(StoreRow& row, StoreWrite const& write)
    {
        commit_to(row, write);
        bool const is_candidate = leaves_candidate(write);
        if (is_candidate) {
            table_->index(write.key, row);
        }
        return is_candidate;
    }
    static LoadResult take_over(StoreRow& row, std::uint64_t owner)
    {
        row.owner = owner;
        ++row.epoch;
        return {StoreStatus::done, row};
    }

    std::shared_ptr<Table> const table_;
    std::map<StoreKey, StoreRow>& rows_;
    std::uint64_t owner_;
    std::function<void()> notify_;
};

MemoryRows::MemoryRows() : table_(std::make_shared<Table>()) {}

std::map<StoreKey, StoreRow>& MemoryRows::all()
{
    table_->is_index_stale = true;
    return table_->rows;
}

std::unique_ptr<Store> MemoryRows::open(std::uint64_t owner) const
{
    return std::make_unique<View>(table_, owner);
}

} // namespace janus::detail

std::unique_ptr<janus::Store> janus::open_memory_store()
{
    return detail::MemoryRows().open(1);
}
