#pragma once
// GrainHost maps the identities of a node's grains to cells, and owns the store that they share. An
// inactive grain releases its cell. Only its name is kept, because references to it may still
// exist. Any thread may use the host.

#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <janus/detail/message/address.hpp>
#include <janus/seams.hpp>
#include <janus/store.hpp>

#include "activation/grain_route.hpp"
#include "activation/memory_guard.hpp"
#include "activation/name_table.hpp"
#include "activation/types/foreign_types.hpp"
#include "commit/completion_queue.hpp"
#include "commit/store_gate.hpp"
#include "message/grain_directory.hpp"
#include "seams/lock.hpp"
#include "store/store_outage.hpp"

namespace janus::detail {

class FencedStore;

using NameFilter = std::function<bool(NameRecord const&)>;

class GrainHost final : public GrainDirectory, public GrainStorage {
public:
    // `where` and `program` are passed to `open_store` when the store is first needed. `stores`
    // replaces the real stores in a simulation, and is otherwise null.
    GrainHost(Runtime& runtime, Stores* stores, std::string where, std::string program);
    ~GrainHost();
    GrainHost(GrainHost const&) = delete;
    GrainHost& operator=(GrainHost const&) = delete;

    Address find(GrainType const& type, std::string key);
    // Finds a grain by the generation that its references carry; see `present_address`.
    Address find(std::uint32_t generation, bool for_message) override;
    // Finds a grain that another node or the store has named. The result is null if this program
    // has the type, but cannot read the key or lacks one of the protocols. In a cluster, a grain of
    // an unknown type is found too; see ForeignTypes.
    Address find(std::string_view type, std::string key, Protocols const& protocols) override;
    GrainName name_of(std::uint32_t generation) override;
    std::string text_of(std::uint32_t generation) override;
    bool lacks_store(std::uint32_t generation) override;
    Cell* congested_store_of(std::uint32_t generation) override;
    bool is_congested_store(Cell const& cell) override;
    GrainType const& type_of(Address grain);
    void tell(Address grain, GrainControl note) override;
    void accept_transferred(Address grain, OwnedEnvelope message) override;
    bool try_intercept(Cell& cell, Envelope& request) override;
    std::string name_of_request(Envelope& call) override;
    // Wakes every grain's cell, so that it checks again where the grain is hosted.
    void wake_all();
    /// Calls `is_forgotten` for each grain in one shard of which this node keeps more than the
    /// name, and drops what it keeps if the result is true. A hibernating grain then ends without a
    /// hook. The function must not use the host, and must return false for a grain that has a cell.
    void forget_if(std::uint32_t shard_number, NameFilter const& is_forgotten);
    // Releases a grain's cell, and must run in that cell's turn. Returns false if a message or a
    // signal has just arrived. `pack` returns the Hibernation or CachedLocation to keep, if any.
    bool try_release(Cell& cell, std::function<NameRecord::State()> const& pack = {});
    // Returns true if idle grains should hibernate, because many have a cell or memory is short.
    bool is_under_memory_pressure() noexcept;
    Store& store() override;
    // Returns the store of a node in a cluster. Throws StoreError.
    FencedStore& shared_store();
    // See `FencedStore::lossy_timeline`. It is 0 outside a cluster.
    std::uint64_t lossy_timeline() const noexcept;
    // Calls `Store::release`, if the store is open.
    void release(StoreKey key);
    StoreOutage& outage() noexcept override { return outage_; }
    StoreGates& store_gates() noexcept override { return store_gates_; }
    CompletionQueue& completions() noexcept override { return completions_; }
    // Deactivates the grains whose idle timeout will have expired at this time of the runtime's
    // clock.
    void sweep(std::int64_t elapsed_milliseconds);
    /// Activates the grain, wherever it lives, unless its due work is backing off. An empty
    /// address is ignored.
    void note_overdue_row(Address grain);

    // -- The end of the program; see shutdown.hpp.
    /// From now on alarms do not fire, and every deactivation has the reason `shutdown`.
    void begin_stopping() noexcept { stage_ = Stage::stopping; }
    /// From now on messages to inactive grains fail with ActorDead.
    void refuse_activations() noexcept { stage_ = Stage::closed; }
    bool is_stopping() const noexcept { return stage_ != Stage::running; }
    bool refuses_activations() const noexcept { return stage_ == Stage::closed; }
    // Finishes all requests to the store, and closes it.
    void close();

    // Logs each distinct line only once, because many stored states may have the same problem.
    void report_once(LogLevel level, std::string line);

    /// Calls `visit` for each grain that has a cell. `visit` must not use the host.
    void for_each_cell(std::function<void(Cell&)> const& visit);
    std::int64_t cell_count() const noexcept { return counts_.cells.load(); }
    /// Returns the generations of the grains that hibernate.
    std::vector<std::uint32_t> hibernating();
    /// Calls `visit` with the grain's record, or with null if none is in memory. The grain cannot
    /// get or release a cell meanwhile. `visit` must not use the host.
    template <class Visit> auto inspect(GrainType const& type, std::string_view key, Visit visit)
    {
        std::uint32_t const home = NameTable::shard_of(type, key);
        for (std::uint32_t step = 0;; ++step) {
            NameTable& shard = shards_[(home + step) % NameTable::shards];
            LockGuard const guard(shard.lock);
            NameRecord const* const name = shard.find_in_memory(type, key);
            if (name != nullptr || !shard.is_full() || step == NameTable::shards - 1) {
                return visit(name);
            }
        }
    }
    std::int64_t cached_location_count() const noexcept { return counts_.cached_locations.load(); }
    /// Calls `visit` with a grain's record, without giving the grain a cell. `visit` must not use
    /// the host.
    void inspect(std::uint32_t generation, std::function<void(NameRecord const&)> const& visit);

    Runtime& runtime() override { return runtime_; }
    /// Returns the grain types of the program that this node runs.
    std::vector<GrainType const*> types() const;

    MemoryGuard memory_guard{*this};

    /// This is set before the first lookup. It is null outside a cluster.
    GrainRoutes* routes = nullptr;

    /// Is called when the store has been opened. It must not call `store`.
    std::function<void(Store&)> on_store_opened = [](Store&) {};

private:
    enum class Stage : std::uint8_t { running, stopping, closed };
    // The arguments of `open_store`.
    struct StoreName {
        std::string where;
        std::string program;
    };
    struct Counts {
        std::atomic<std::int64_t> cells{0};
        std::atomic<std::int64_t> cached_locations{0};
    };

    Address address_of_name(NameTable& shard, NameRecord& name);

    Runtime& runtime_;
    Stores* const stores_;
    StoreName const store_name_;
    std::atomic<Stage> stage_{Stage::running};
    Counts counts_;
    // These two are declared before the grains, which use them until they are destroyed.
    StoreOutage outage_;
    StoreGates store_gates_{runtime_};
    ForeignTypes foreign_types_;
    NameArchive archive_;
    std::deque<NameTable> shards_;
    Lock reported_lock_;
    std::set<std::string> reported_;
    Lock store_lock_;
    CompletionQueue completions_{runtime_};
    std::unique_ptr<Store> store_;
    FencedStore* fenced_ = nullptr; // points into store_
};

GrainHost& host_of(Runtime& runtime) noexcept;

/// Returns the type with this stored name, or null if the program has none.
GrainType const* find_grain_type(GrainHost const& host, std::string_view name);
/// Returns the shard of the store for a grain's encoded key, or 0 until the store is open.
std::size_t store_shard_of(GrainHost& host, std::string_view key);

/// Calls `GrainHost::forget_if` for all shards.
void forget_grains_if(GrainHost& host, NameFilter const& is_forgotten);
/// Calls `visit` in the same way, but forgets nothing.
template <class Visit> void for_each_grain(GrainHost& host, Visit visit)
{
    forget_grains_if(host, [&](NameRecord const& name) {
        visit(name);
        return false;
    });
}

// Returns the grain types that are linked into the program.
std::vector<GrainType const*> program_grain_types();
// Returns whether any of those types stores its state.
bool program_has_durable_grains();

} // namespace janus::detail
