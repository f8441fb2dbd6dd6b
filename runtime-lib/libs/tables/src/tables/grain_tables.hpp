#pragma once
// The changes that a grain has made to its tables, from the turn that makes them until the store
// has confirmed them. Only the grain's turns use them.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "activation/incarnation.hpp"
#include "store/tables.hpp"
#include "tables/table_cache.hpp"

namespace janus::detail {

/// GrainTables adds nothing to the row's bytes. It is a hidden field so that it is undone and
/// erased with the state, ends with the incarnation, and outlasts a hibernation.
class GrainTables final : public HiddenField {
public:
    static constexpr int rank = field_rank::tables;

    /// Returns the tables of an active grain.
    static GrainTables& of(GrainActivation& grain);

    // -- The turn

    /// Sets an entry, or removes it if there is no value.
    void change(TableTag table, std::string key, std::optional<std::string> value);
    void clear(TableTag table);
    /// Returns whether the changes since the last commit exceed the limits of a turn.
    bool is_over_limit() const;

    // -- Commits

    /// Reports that the row has been decoded. The changes so far are those of a schema migration.
    void on_restore(StoreRow const& row);
    /// Adds the changes to the write, and assumes that it will succeed unless it is a preview.
    void add_to(StoreWrite& write, bool is_preview);
    /// Forgets the changes that the store has confirmed. No read may be in progress, because its
    /// snapshot may be older than that.
    void forget_confirmed(Committer const& committer);

    // -- Reads

    /// Returns the changes that the store may lack, oldest first. Only the first can be a `clears`.
    std::vector<TableChange const*> changes_of(TableTag table) const;
    /// Returns whether a row with this `write_id` has the entries that belong to the grain's state,
    /// apart from `changes_of`.
    bool is_own_write(std::uint64_t write_id) const;
    GrainCache& cache() { return *cache_; }

    // -- HiddenField

    bool is_bookkeeping() const override { return false; }
    bool is_empty() const override { return true; }
    bool is_changed() const override { return migrated_.changes != nullptr; }
    bool has_pending_work() const override { return false; }
    std::int64_t due_time() const override { return 0; }
    void write(StateWriter&) const override {}
    void show(StateParts&) const override {}
    void roll_back(StateReader&) override;
    void erase() override;

private:
    // The changes since the last commit.
    struct Turn {
        TableChanges changes;
        std::size_t entries = 0;
        std::size_t bytes = 0;
    };
    struct Sealed {
        std::shared_ptr<TableChanges const> changes; // null if there are none
        std::size_t bytes = 0;
        std::uint64_t write_id = 0;
    };

    static Sealed seal(Turn turn);

    Runtime* runtime_ = nullptr;
    std::optional<GrainCache> cache_;
    Turn turn_;
    // An undone turn goes back to the migrated state, so it must not drop these changes.
    Sealed migrated_;
    std::vector<Sealed> unconfirmed_;                 // one for each write, oldest first
    std::optional<std::uint64_t> confirmed_write_id_; // nothing until the row has been decoded
};

/// The most entries and bytes that one turn may change. They bound the memory of a commit, and the
/// time for which it delays those of other grains.
inline constexpr std::size_t max_changed_entries = 100'000;
inline constexpr std::size_t max_changed_bytes = std::size_t{64} << 20;

} // namespace janus::detail
