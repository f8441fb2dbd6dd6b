#pragma once
// NameTable is one shard of the index of all grains that this node has ever looked up. It finds a
// grain by type and key, or by the generation that references carry. It keeps a limited number of
// inactive grains in memory, and moves the others to the NameArchive. The caller must hold `lock`.

#include <tuple>
#include <variant>

#include <boost/unordered/unordered_flat_set.hpp>

#include <janus/values/hash.hpp>

#include "activation/cached_location.hpp"
#include "activation/grain_activation.hpp"
#include "activation/hibernation.hpp"
#include "store/grain_thresholds.hpp"
#include "store/name_archive.hpp"

namespace janus::detail {

struct NameRecord : Pooled {
    /// What this node keeps of the grain beside its name. Only a GrainActivation has a cell.
    using State =
        std::variant<std::monostate, std::unique_ptr<GrainActivation>, std::unique_ptr<Hibernation>,
                     std::unique_ptr<PendingAlarm>, std::unique_ptr<CachedLocation>>;

    /// Returns null unless `state` holds a pointer to a `T`.
    template <class T> T* state_as() const
    {
        auto const* const held = std::get_if<std::unique_ptr<T>>(&state);
        return held != nullptr ? held->get() : nullptr;
    }
    /// Returns null unless this node hosts the grain without a cell.
    IdleGrain* idle_grain() const
    {
        IdleGrain* const hibernation = state_as<Hibernation>();
        return hibernation != nullptr ? hibernation : state_as<PendingAlarm>();
    }

    GrainType const* type;
    std::string key;
    std::uint32_t generation; // shared by all cells that the grain ever has
    std::uint32_t number = 0; // the number in the grain's Pid
    State state = {};
};

class NameTable {
public:
    static constexpr std::uint32_t shards = 64;

    static std::uint32_t shard_of(GrainType const& type, std::string_view key) noexcept;
    static std::uint32_t shard_of(std::uint32_t generation) noexcept
    {
        return generation / range % shards;
    }

    NameTable(NameArchive& archive, std::uint32_t shard)
        : archive_(archive), next_generation_(shard * range | grain_generation)
    {}
    ~NameTable();
    NameTable(NameTable const&) = delete;
    NameTable& operator=(NameTable const&) = delete;

    // Returns whether only the shard's reserve of generations is left. That never changes back.
    bool is_full() const noexcept { return next_generation_ % range >= max_names; }
    // Returns null if the shard has never had the grain.
    NameRecord* find_known(GrainType const& type, std::string_view key);
    // Adds a record if there is none. Panics if the shard has run out of generations.
    NameRecord& find(GrainType const& type, std::string key);
    NameRecord& find(std::uint32_t generation);
    // Returns null if the grain is unknown or archived.
    NameRecord const* find_in_memory(GrainType const& type, std::string_view key) const
    {
        auto const known = by_identity_.find(Identity{type.name, key});
        return known != by_identity_.end() ? *known : nullptr;
    }
    void mark_active(NameRecord& name) { inactive_.erase(&name); }
    // This may archive and delete the records of other inactive grains.
    void mark_inactive(NameRecord& name);
    // Leaves the archiving to the next `mark_inactive`.
    void mark_inactive_quickly(NameRecord& name) { inactive_.insert(&name); }
    // Returns the records in memory. The order is the same in every run, as simulations require.
    auto const& records() const { return by_generation_; }

    Lock lock;
    // The reserve of a million names lets a process end in order. Only tests change this limit.
    static inline std::uint32_t max_names = grain_generation / shards / 32 * 31;

private:
    // Each shard has a contiguous range of generations, so that it touches few pages of the
    // archive.
    static constexpr std::uint32_t range = grain_generation / shards;

    using Identity = std::tuple<std::string_view, std::string_view>;
    // Each of these structs serves as both the hash and the equality of a set of records.
    struct ByIdentity {
        using is_transparent = void;
        static Identity of(Identity identity) { return identity; }
        static Identity of(NameRecord const* name) { return {name->type->name, name->key}; }
        std::size_t operator()(auto one) const { return hash(of(one)); }
        bool operator()(auto one, auto other) const { return of(one) == of(other); }

        SeededHash hash;
    };
    struct ByGeneration {
        using is_transparent = void;
        static std::uint32_t of(std::uint32_t generation) { return generation; }
        static std::uint32_t of(NameRecord const* name) { return name->generation; }
        std::size_t operator()(auto one) const { return of(one); }
        bool operator()(auto one, auto other) const { return of(one) == of(other); }
    };

    NameRecord& add(GrainType const& type, NameArchive::Entry entry);
    void archive_inactive();

    NameArchive& archive_;
    std::uint32_t next_generation_;
    std::vector<GrainType const*> archived_types_;
    // The limit doubles whenever the archive cannot be written.
    std::size_t limit_ = GrainThresholds::max_inactive_names();
    boost::unordered_flat_set<NameRecord*, ByGeneration, ByGeneration> by_generation_; // owning
    boost::unordered_flat_set<NameRecord*, ByIdentity, ByIdentity> by_identity_;
    boost::unordered_flat_set<NameRecord*, ByGeneration, ByGeneration> inactive_;
};

} // namespace janus::detail
