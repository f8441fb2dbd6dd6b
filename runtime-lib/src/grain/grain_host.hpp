#pragma once
// GrainHost: the grains of one system: which identity has which cell, and the store they share. A
// grain that sleeps gives its cell back; only its name stays, for those who still refer to it. Any
// thread may use it.

#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <boost/unordered/unordered_flat_set.hpp>

#include <janus/detail/grain/grain_activation.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/store.hpp>

#include "grain/grain_route.hpp"
#include "grain/store_trouble.hpp"
#include "message/grain_directory.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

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
    void tell(Address grain, GrainNote note) override;
    // Each cell looks again where its grain lives.
    void wake_all();
    // In the turn of a sleeping grain: false if somebody has just sent it something.
    bool let_go(Cell& cell);
    // Throws StoreError.
    Store& store();
    // Gives up what `Store::load` gave, if the store is open.
    void release(StoreKey key);
    StoreTrouble& store_trouble() noexcept { return store_trouble_; }
    // Puts those to sleep whose idle time-out will have passed at this instant of the system.
    void sweep(std::int64_t elapsed_milliseconds);
    // Puts every grain to sleep, for good, and waits until they are, at most the time of
    // --shutdown.
    void stop();
    bool is_stopping() const noexcept { return stopping_.load(std::memory_order_acquire); }
    // Finishes what was asked of the store.
    void close();

    // For what is odd about many stored states in the same way.
    void report_once(LogLevel level, std::string line);

    // How many grains are awake.
    void woke_up() noexcept { awake_.fetch_add(1, std::memory_order_acq_rel); }
    void fell_asleep() noexcept;

    Runtime& runtime() { return runtime_; }

    // Set before anybody looks for a grain. Null: all live here.
    GrainRoutes* routes = nullptr;

private:
    struct Name {
        GrainType const* type;
        std::string key;
        std::uint32_t generation; // of all its cells
        std::uint32_t number = 0; // the Pid's
        std::unique_ptr<GrainActivation> activation;
    };
    // Finds a name by its type and key.
    struct Identity {
        std::string_view type;
        std::string_view key;
    };
    struct Hash {
        using is_transparent = void;
        std::size_t operator()(Identity identity) const noexcept;
        std::size_t operator()(Name const* name) const noexcept;
    };
    struct Equal {
        using is_transparent = void;
        bool operator()(Name const* a, Name const* b) const noexcept { return a == b; }
        bool operator()(Name const* name, Identity identity) const noexcept;
        bool operator()(Identity identity, Name const* name) const noexcept;
    };
    struct Shard {
        Lock lock;
        std::deque<Name> names; // the generation says where
        boost::unordered_flat_set<Name*, Hash, Equal> known;
    };

    void for_each_cell(std::function<void(Cell&)> const& visit);
    Address address_of_name(Name& name);
    Name& name_of(Shard& shard, std::uint32_t generation) const;
    Shard& shard_of(std::uint32_t generation) { return shards_[generation % shards_.size()]; }

    Runtime& runtime_;
    Stores* const stores_;
    std::string const where_;
    std::string const program_;
    std::atomic<bool> stopping_{false};
    std::atomic<std::int64_t> awake_{0};
    std::array<Shard, 64> shards_;
    Lock reported_lock_;
    std::set<std::string> reported_;
    Lock store_lock_;
    std::unique_ptr<Store> store_;
    StoreTrouble store_trouble_;
};

GrainHost& host_of(Runtime& runtime) noexcept;

// The types of grains that the program was linked with.
std::vector<GrainType const*> program_grain_types();
// Whether one of them stores something.
bool program_has_durable_grains();

} // namespace janus::detail
