// MemoryRows::Table holds the rows, and each owner uses them through a MemoryRows::View, which is a
// Store. Every request runs under one lock, and completes inside the call.

#include "store/memory_store.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "seams/lock.hpp"
#include "store/member_table.hpp"
#include "store/purging.hpp"
#include "store/store_engine.hpp"
#include "store/view/columns.hpp"
#include "store/view/view_request.hpp"

namespace janus::detail {

// -- queries and unique indexes, which both scan all rows of a grain type

// A unique index that has been built. Like that of a database, it binds all writers of the type.
struct UniqueIndex {
    std::string type;
    std::string name;
    IndexFields fields;

    friend bool operator==(UniqueIndex const&, UniqueIndex const&) = default;
};
using UniqueIndexes = std::vector<UniqueIndex>;

namespace {

using RowsByKey = std::map<StoreKey, StoreRow>;

std::vector<RowsByKey::value_type const*> rows_with_state(RowsByKey const& rows,
                                                          std::string_view type)
{
    std::vector<RowsByKey::value_type const*> found;
    for (auto row = rows.lower_bound({std::string(type), {}});
         row != rows.end() && row->first.type == type; ++row) {
        if (row->second.has_state) {
            found.push_back(&*row);
        }
    }
    return found;
}

// Returns nothing if the row lacks a field or has a null, because such a row never collides.
std::optional<ColumnValues> unique_value(UniqueIndex const& index, StoreColumns const& columns)
{
    std::optional<ColumnValues> values = read_index(index.fields, columns);
    return values && std::ranges::count(*values, ColumnValue()) == 0 ? values : std::nullopt;
}

// Returns the name of a unique index in which two rows would share a value after the write and its
// guests, all of whose rows must exist. Like a database, it refuses a value that another row of the
// same group is giving up.
std::optional<std::string> find_violated_index(RowsByKey const& rows,
                                               UniqueIndexes const& unique_indexes,
                                               StoreWrite const& write)
{
    for (UniqueIndex const& index : unique_indexes) {
        std::set<ColumnValues> wanted;
        auto const is_refused = [&](StoreWrite const& one) {
            auto const value =
                one.key.type == index.type ? unique_value(index, columns_after(one)) : std::nullopt;
            // A row that already has the value needs no scan, because no other row can have it.
            if (!value || value == unique_value(index, rows.at(one.key).columns)) {
                return false;
            }
            return !wanted.insert(*value).second ||
                   std::ranges::any_of(rows_with_state(rows, index.type), [&](auto const* row) {
                       return unique_value(index, row->second.columns) == value;
                   });
        };
        if (is_refused(write) ||
            std::ranges::any_of(guests_of(write), is_refused, &GuestWrite::write)) {
            return index.name;
        }
    }
    return std::nullopt;
}

// Has a call operator for each kind of `ViewRequest`.
struct MemoryView {
    using Entry = RowsByKey::value_type;

    UniqueIndex unique_index(ViewIndex const& index) const
    {
        return {std::string(view.type), query_name(index), fields_of(view, index)};
    }

    ViewResult operator()(SelectPage const& page) const
    {
        // No backfill runs for a store that only one process has, so a check builds its index.
        if (page.purpose == SelectPage::Purpose::unique_check &&
            (*this)(BuildUniqueIndex{page.index}).status != StoreStatus::done) {
            return {.refusal = ViewResult::Refusal::not_ready};
        }
        IndexFields const fields = fields_of(view, view.indexes[page.index]);
        using Position = std::pair<ColumnValue, std::string>;
        auto const precedes = [&](Position const& a, Position const& b) {
            return page.descending ? b < a : a < b;
        };
        std::map<Position, StoreRow const*, decltype(precedes)> selected(precedes);
        for (Entry const* const row : rows_with_state(rows, view.type)) {
            StoreColumns const& columns = row->second.columns;
            if (columns.indexed == hidden_row) {
                continue;
            }
            std::optional<ColumnValues> const values = read_index(fields, columns);
            if (!values) {
                return {.refusal = ViewResult::Refusal::not_ready};
            }
            if (page.selects(*values)) {
                selected.emplace(Position(values->back(), row->first.key), &row->second);
            }
        }
        if (page.purpose == SelectPage::Purpose::count) {
            return {.status = StoreStatus::done, .count = std::ssize(selected)};
        }
        ViewResult result{StoreStatus::done};
        auto next = page.after ? selected.upper_bound({page.after->value, page.after->key})
                               : selected.begin();
        for (; next != selected.end() && result.rows.size() < page.limit; ++next) {
            StoreRow const& row = *next->second;
            result.rows.push_back(
                {next->first.second, row.columns, {row.stored_at, row.next_reminder}});
        }
        return result;
    }

    ViewResult operator()(FindIncomplete const& search) const
    {
        std::string const mark = completeness_mark(view);
        ViewResult result{StoreStatus::done};
        for (Entry const* const row : rows_with_state(rows, view.type)) {
            StoreColumns const& columns = row->second.columns;
            if (result.rows.size() < search.limit && row->first.key > search.after &&
                (search.lists_failed ? has_failed_backfill(view, columns)
                                     : lacks_column(columns, mark))) {
                result.rows.push_back({row->first.key});
            }
        }
        return result;
    }

    ViewResult operator()(FindBacklogs const& search) const
    {
        ViewResult result{StoreStatus::done};
        for (GrainView const& one : search.views) {
            if (!MemoryView{rows, unique_indexes, one}(FindIncomplete{{}, 1}).rows.empty()) {
                result.rows.push_back({std::string(one.type)});
            }
        }
        return result;
    }

    ViewResult operator()(FillColumns const& fill) const
    {
        for (FillColumns::Row const& filled : fill.rows) {
            auto const row = rows.find({std::string(view.type), filled.key});
            if (row != rows.end() && row->second.etag == filled.etag &&
                row->second.write_id == filled.write_id) {
                if (find_violated_index(rows, unique_indexes,
                                        {.key = row->first, .columns = filled.columns})) {
                    return {.refusal = ViewResult::Refusal::duplicate};
                }
                row->second.columns = filled.columns;
            }
        }
        return {StoreStatus::done};
    }

    ViewResult operator()(UpdateSchema update) const
    {
        std::erase_if(unique_indexes, [&](UniqueIndex const& built) {
            auto const is_own = [&](ViewIndex const& index) {
                return index.is_unique && unique_index(index) == built;
            };
            return !update.only_adds && !update.keeps_unique_indexes && built.type == view.type &&
                   std::ranges::none_of(view.indexes, is_own);
        });
        return {StoreStatus::done};
    }

    ViewResult operator()(BuildUniqueIndex build) const
    {
        UniqueIndex index = unique_index(view.indexes[build.index]);
        if (std::ranges::count(unique_indexes, index) != 0) {
            return {StoreStatus::done};
        }
        std::multimap<ColumnValues, Entry const*> holders;
        for (Entry const* const row : rows_with_state(rows, view.type)) {
            StoreColumns const& columns = row->second.columns;
            if (columns.indexed != hidden_row && !read_index(index.fields, columns)) {
                return {.refusal = ViewResult::Refusal::not_ready};
            }
            if (std::optional<ColumnValues> value = unique_value(index, columns)) {
                holders.emplace(*std::move(value), row);
            }
        }
        ViewResult duplicates{.refusal = ViewResult::Refusal::duplicate};
        for (auto const& [value, row] : holders) {
            if (duplicates.rows.size() < build.max_rows && holders.count(value) > 1) {
                duplicates.rows.push_back({row->first.key, row->second.columns});
            }
        }
        if (!duplicates.rows.empty()) {
            return duplicates;
        }
        unique_indexes.push_back(std::move(index));
        return {StoreStatus::done};
    }

    ViewResult operator()(CopyColumns const& copy) const
    {
        ViewResult result{StoreStatus::done};
        for (GrainView const& one : copy.views) {
            auto& copied = result.columns_by_view.emplace_back();
            for (Entry const* const row : rows_with_state(rows, one.type)) {
                copied.emplace_hint(copied.end(), row->first.key, row->second.columns);
            }
        }
        return result;
    }

    RowsByKey& rows;
    UniqueIndexes& unique_indexes;
    GrainView const& view;
};

} // namespace

// -- the store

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
    MemoryTables tables;
    UniqueIndexes unique_indexes;
    // A listing removes the entries that no longer match their rows. A row that `load` has claimed
    // needs no entry, because its grain releases it.
    std::set<PurgePosition> candidates;
    bool is_index_stale = false;
    std::atomic<Timestamp> deleted_logical_time{Timestamp()};
};

// The store of one owner. Despite its name, it is unrelated to the views of `@view`.
class MemoryRows::View final : public Store,
                               public StoreViews,
                               public StorePurging,
                               public StoreTables {
public:
    View(std::shared_ptr<Table> table, std::uint64_t owner)
        : table_(std::move(table)), rows_(table_->rows), owner_(owner)
    {}

    void read(StoreRead request, Loaded done) override
    {
        done(locked([&] {
            auto const found = rows_.find(request.key);
            return result_with(found != rows_.end() ? found->second : StoreRow(),
                               request.max_bytes);
        }));
    }
    void locate(StoreRead request, Loaded done) override
    {
        read(std::move(request), std::move(done));
    }

    void claim(StoreClaim claim, Loaded done) override
    {
        if (claim.is_deferred) {
            return read({std::move(claim.key), claim.max_bytes}, std::move(done));
        }
        done(locked([&] {
            StoreRow& row = rows_[claim.key];
            table_->index(claim.key, row);
            if (claim.from_any ? is_vacant(row, *claim.from_any)
                               : row.owner == claim.from && row.epoch == claim.epoch) {
                return result_with(take_over(row, claim.to != 0 ? claim.to : owner_),
                                   claim.max_bytes);
            }
            return claim.from_any ? result_with(row, claim.max_bytes)
                                  : LoadResult{StoreStatus::conflict, {}};
        }));
    }
    void load(StoreRead request, Loaded done) override
    {
        done(locked([&] {
            StoreRow& row = rows_[request.key];
            return result_with(row.owner == owner_ ? row : take_over(row, owner_),
                               request.max_bytes);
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
                has_new_candidate = apply(row, write, owner_);
                for (GuestWrite const& guest : guests_of(write)) {
                    has_new_candidate |= apply(rows_.at(guest.write.key), guest.write, guest.owner);
                }
            } else if (row.etag == 0) { // the lookup may have created the row
                table_->index(write.key, row);
                has_new_candidate = true;
            }
            if (has_new_candidate || !table_->tables.retired.empty()) {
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
            CandidatePage page{.status = StoreStatus::done,
                               .has_retired_tables = !table_->tables.retired.empty()};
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
                table_->tables.retire(change.key);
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
        MemoryView const view{rows_, table_->unique_indexes, request.view};
        done(locked([&] { return std::visit(view, request.operation); }));
    }
    void read_entries(EntryQuery query, EntriesRead done) override
    {
        done(locked([&] {
            auto const row = rows_.find(query.grain);
            return table_->tables.read(query, row != rows_.end() ? row->second.write_id : 0);
        }));
    }
    void list_tables(StoreKey grain, TablesListed done) override
    {
        done(locked([&] { return table_->tables.list(grain); }));
    }
    void purge_entries(std::size_t limit, EntriesPurged done) override
    {
        done(locked([&] { return table_->tables.purge(limit); }));
    }
    StoreFeatures features() override { return {.views = this, .purging = this, .tables = this}; }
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
        return row.etag == write.expect_etag &&
               (write.claim ? row.owner == write.claim->from && row.epoch + 1 == write.epoch &&
                                  row.write_id == write.claim->write_id && owner == write.claim->to
                            : row.owner == owner && row.epoch == write.epoch);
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
    bool apply(StoreRow& row, StoreWrite const& write, std::uint64_t owner)
    {
        row.owner = owner;
        row.epoch = write.epoch;
        commit_to(row, write);
        if (write.tables || retires_all_tables(write)) {
            table_->tables.apply(write);
        }
        bool const is_candidate = leaves_candidate(write);
        if (is_candidate) {
            table_->index(write.key, row);
        }
        return is_candidate;
    }
    static StoreRow& take_over(StoreRow& row, std::uint64_t owner)
    {
        row.owner = owner;
        ++row.epoch;
        return row;
    }
    static LoadResult result_with(StoreRow row, std::size_t max_bytes)
    {
        if (row.bytes.size() > max_bytes) {
            omit_state(row, row.bytes.size());
        }
        return {StoreStatus::done, std::move(row)};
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

MemoryTables& MemoryRows::tables()
{
    return table_->tables;
}

void MemoryRows::copy_unique_indexes(MemoryRows const& other)
{
    table_->unique_indexes = other.table_->unique_indexes;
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
