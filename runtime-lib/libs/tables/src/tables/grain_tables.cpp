// GrainTables keeps the changes, and TablesPart adds them to the grain's commits.

#include "tables/grain_tables.hpp"

#include <algorithm>
#include <utility>

#include "activation/part_kind.hpp"
#include "commit/grain_bugs.hpp"
#include "message/runtime.hpp"
#include "node/component.hpp"

namespace janus::detail {

GrainTables& GrainTables::of(GrainActivation& grain)
{
    auto& tables = grain.incarnation().state().ensure_field<GrainTables>();
    if (!tables.cache_) {
        tables.runtime_ = &grain.runtime();
        tables.cache_.emplace(grain.runtime().get<CachePool>());
    }
    return tables;
}

// -- The turn

void GrainTables::change(TableTag table, std::string key, std::optional<std::string> value)
{
    std::size_t const added = cached_bytes(key, value ? std::string_view(*value) : "");
    cache_->with_capacity(table, added, GrainThresholds::max_sequential_cache_bytes())
        .change(key, value);
    auto const [entry, is_new] = turn_.changes[table].entries.try_emplace(std::move(key));
    turn_.entries += is_new ? 1 : 0;
    turn_.bytes += (is_new ? entry->first.size() : 0) + (value ? value->size() : 0);
    turn_.bytes -= entry->second ? entry->second->size() : 0;
    entry->second = std::move(value);
}

void GrainTables::clear(TableTag table)
{
    for (auto const& [key, value] : std::exchange(turn_.changes[table], {true}).entries) {
        --turn_.entries;
        turn_.bytes -= key.size() + (value ? value->size() : 0);
    }
    (cache_->of(table) = {}).add({}, {});
}

// A schema migration moves a map whole, and that map has fitted into memory.
bool GrainTables::is_over_limit() const
{
    return confirmed_write_id_ &&
           (turn_.entries > max_changed_entries || turn_.bytes > max_changed_bytes);
}

void GrainTables::roll_back(StateReader&)
{
    if (runtime_->should_inject(bugs::keeps_undone_entries)) {
        return;
    }
    for (auto const& [table, change] : std::exchange(turn_, {}).changes) {
        TableCache& cache = cache_->of(table);
        if (change.clears) {
            cache = {};
        }
        for (auto const& [key, value] : change.entries) {
            cache.forget(key);
        }
    }
}

// The tables of the new object count as empty, and the erasing write retires the stored ones.
void GrainTables::erase()
{
    turn_ = {};
    cache_->clear();
}

// -- Commits

GrainTables::Sealed GrainTables::seal(Turn turn)
{
    if (turn.changes.empty()) {
        return {};
    }
    return {std::make_shared<TableChanges const>(std::move(turn.changes)), turn.bytes};
}

void GrainTables::on_restore(StoreRow const& row)
{
    confirmed_write_id_ = row.write_id;
    migrated_ = seal(std::exchange(turn_, {}));
}

void GrainTables::add_to(StoreWrite& write, bool is_preview)
{
    auto const add = [&](Sealed sealed) {
        if (sealed.changes) {
            write.tables = write.tables ? write.tables : std::make_shared<TableWrite>();
            write.tables->commits.push_back(sealed.changes);
            write.tables->bytes += sealed.bytes;
        }
        if (!is_preview) {
            sealed.write_id = write.write_id;
            unconfirmed_.push_back(std::move(sealed));
        }
    };
    Sealed migrated = is_preview ? migrated_ : std::exchange(migrated_, {});
    if (migrated.changes && !retires_all_tables(write)) {
        add(std::move(migrated));
    }
    add(seal(is_preview ? turn_ : std::exchange(turn_, {})));
    if (write.retires_tables && runtime_->should_inject(bugs::erase_keeps_entries)) {
        write.retires_tables = false;
    }
}

// A merged write has the id of its last commit.
void GrainTables::forget_confirmed(Committer const& committer)
{
    auto last = unconfirmed_.rbegin();
    if (committer.has_unstored_turns()) {
        last = std::ranges::find(last, unconfirmed_.rend(), committer.queue()->stored_write_id(),
                                 &Sealed::write_id);
    }
    if (last != unconfirmed_.rend()) {
        confirmed_write_id_ = last->write_id;
        unconfirmed_.erase(unconfirmed_.begin(), last.base());
    }
}

// -- Reads

std::vector<TableChange const*> GrainTables::changes_of(TableTag table) const
{
    std::vector<TableChange const*> all;
    auto const add = [&](TableChanges const* changes) {
        if (changes != nullptr && changes->contains(table)) {
            all.resize(changes->at(table).clears ? 0 : all.size());
            all.push_back(&changes->at(table));
        }
    };
    add(migrated_.changes.get());
    for (Sealed const& commit : unconfirmed_) {
        if (!runtime_->should_inject(bugs::reads_past_commits)) {
            add(commit.changes.get());
        }
    }
    add(&turn_.changes);
    return all;
}

// A write that only rewrites the row, as fencing does, keeps the id of the write before it.
bool GrainTables::is_own_write(std::uint64_t write_id) const
{
    return write_id == confirmed_write_id_ ||
           std::ranges::contains(unconfirmed_, write_id, &Sealed::write_id) ||
           runtime_->should_inject(bugs::reads_foreign_entries);
}

// -- The part

namespace {

// The caches leave most of the memory to the grains, whose activation costs more than a page.
constexpr std::int64_t memory_per_cache_byte = 8;

class TablesPart final : public GrainPart {
public:
    static constexpr int rank = part_rank::tables;

    explicit TablesPart(GrainActivation& grain) : grain_(grain) {}

    void on_restore(StoreRow const& row) override { GrainTables::of(grain_).on_restore(row); }

    void add_to_commit(Commit& commit) override
    {
        GrainTables& tables = GrainTables::of(grain_);
        tables.forget_confirmed(grain_.incarnation().committer());
        if (commit.row) {
            tables.add_to(*commit.row, commit.is_preview);
        }
        tables.cache().release();
    }

private:
    GrainActivation& grain_;
};

class TablesKind final : public PartKind {
public:
    GrainPart& ensure(GrainActivation& grain) const override
    {
        return grain.parts.ensure<TablesPart>(grain);
    }
    bool belongs_to(GrainType const& type) const override { return type.has_tables; }

    void attach(Runtime& runtime) const override
    {
        runtime.slots.emplace<TableMetrics>(runtime.metrics.registry());
        runtime.slots.emplace<CachePool>(
            runtime.get<TableMetrics>(),
            static_cast<std::size_t>(runtime.memory_limit_bytes / memory_per_cache_byte));
    }
    // A busy grain always has some cache, which must not keep the node from deactivating others.
    bool try_free_caches(Runtime& runtime) const override
    {
        return std::cmp_greater(runtime.get<CachePool>().clear(), runtime.memory_limit_bytes / 100);
    }
};

} // namespace

JANUS_COMPONENT(tables)
{
    static constexpr TablesKind kind{};
    add_part_kind(kind);
}

} // namespace janus::detail
