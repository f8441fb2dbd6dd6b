#pragma once
// GrainHost: the grains of one system: which identity has which cell, and the store they share. A
// grain that sleeps gives its cell back; only its name stays, for those who still refer to it. Any
// thread may use it.

#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <janus/detail/grain/grain_activation.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/store.hpp>

#include "grain/completion_queue.hpp"
#include "grain/grain_route.hpp"
#include "grain/name_table.hpp"
#include "grain/store_outage_log.hpp"
#include "message/grain_directory.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class RecoveringStore;

class GrainHost final : public GrainDirectory {
public:
    // `where` and `program` as in `open_store`; the store is opened when it is first needed. Null
    // `stores` are the real ones.
    GrainHost(Runtime& runtime, Stores* stores, std::string where, std::string program);
    ~GrainHost();
    GrainHost(GrainHost const&) = delete;
    GrainHost& operator=(GrainHost const&) = delete;

    Address find(GrainType const& type, std::string key);
    // By what its references know of it; see `present_address`.
    Address find(std::uint32_t generation, bool for_message) override;
    Address find(std::string_view type, std::string key, Protocols const& protocols) override;
    GrainName name_of(std::uint32_t generation) override;
    void tell(Address grain, GrainControl note) override;
    void accept_transferred(Address grain, OwnedEnvelope message) override;
    // Each cell looks again where its grain lives.
    void wake_all();
    // Takes a grain's cell back, in its turn: false if somebody has just sent it something. If it
    // is awake, `pack` gives what is left of it.
    bool try_release(Cell& cell, std::function<std::unique_ptr<Hibernation>()> const& pack = {});
    // So many grains have a cell that the idle ones should hibernate.
    bool is_under_memory_pressure() noexcept;
    // Throws StoreError.
    Store& store();
    // The same, in a cluster.
    RecoveringStore& shared_store();
    // Gives up what `Store::load` gave, if the store is open.
    void release(StoreKey key);
    StoreOutageLog& outage_log() noexcept { return outage_log_; }
    CompletionQueue& completions() noexcept { return completions_; }
    // Puts those to sleep whose idle time-out will have passed at this instant of the system.
    void sweep(std::int64_t elapsed_milliseconds);
    /// Activates the grain, wherever it lives, unless its reminders are backing off. An empty
    /// address is ignored.
    void note_overdue_row(Address grain);

    // -- The end of the program; see shutdown.hpp.
    /// From now on reminders do not fire, and every deactivation has the reason `shutdown`.
    void begin_stopping() noexcept { stage_ = Stage::stopping; }
    /// From now on messages to inactive grains fail with ActorDead.
    void refuse_activations() noexcept { stage_ = Stage::closed; }
    bool is_stopping() const noexcept { return stage_ != Stage::running; }
    bool refuses_activations() const noexcept { return stage_ == Stage::closed; }
    // Finishes what was asked of the store.
    void close();

    // For what is odd about many stored states in the same way.
    void report_once(LogLevel level, std::string line);

    /// Calls `visit` for each grain that has a cell. `visit` must not use the host.
    void for_each_cell(std::function<void(Cell&)> const& visit);
    std::int64_t cell_count() const noexcept { return cells_.load(std::memory_order_relaxed); }
    /// Returns the generations of the grains that hibernate.
    std::vector<std::uint32_t> hibernating();

    Runtime& runtime() { return runtime_; }

    // Set before anybody looks for a grain. Null: all live here.
    GrainRoutes* routes = nullptr;

private:
    enum class Stage : std::uint8_t { running, stopping, closed };

    Address address_of_name(NameTable& shard, NameRecord& name);

    Runtime& runtime_;
    Stores* const stores_;
    std::string const where_;
    std::string const program_;
    std::atomic<Stage> stage_{Stage::running};
    std::atomic<std::int64_t> cells_{0};
    NameArchive archive_;
    std::deque<NameTable> shards_;
    Lock reported_lock_;
    std::set<std::string> reported_;
    Lock store_lock_;
    CompletionQueue completions_{runtime_};
    std::unique_ptr<Store> store_;
    RecoveringStore* recovering_ = nullptr; // a part of it
    StoreOutageLog outage_log_;
};

GrainHost& host_of(Runtime& runtime) noexcept;

// The types of grains that the program was linked with.
std::vector<GrainType const*> program_grain_types();
// Whether one of them stores something.
bool program_has_durable_grains();

} // namespace janus::detail
