#pragma once
// KnownWrites remembers a few writes that a store must contain, so that its engine notices when the
// store has been set back. A backup shows one instant, so a store that has the newest write also
// has all earlier ones. See docs/internals/restores.md. Not thread-safe.

#include <optional>
#include <span>
#include <vector>

#include <janus/values/time_values.hpp>

#include "store/batching_store.hpp"

namespace janus::detail {

class KnownWrites {
public:
    struct Write {
        StoreKey key;
        std::uint64_t etag = 0;
        std::uint64_t write_id = 0;
        std::int64_t stored_at = 0;
        /// True if the row may be deleted, because it is erased or belongs to another process.
        bool may_vanish = false;
        /// When a check has chosen to keep this write as a sample of its time.
        std::optional<Duration> sampled_at = {};
    };
    /// Says which writes a store lacks.
    enum class Loss : std::uint8_t {
        none,
        recent, ///< Only writes that a standby may lack, and that a member can write back.
        old     ///< Also writes that are minutes old.
    };
    /// The reason to report when a store lacks writes.
    static constexpr char const* loss_text = "it lacks writes that it had confirmed";

    /// Remembers the newest state that the finished requests have committed or loaded.
    void note(BatchingStore::Requests requests);
    /// Call it instead if the requests may or may not have been committed.
    void note_in_doubt(BatchingStore::Requests requests);
    /// Returns fewer than ten writes, the newest last.
    std::span<Write const> all() const { return writes_; }
    /// Returns whether about a second has passed since the last check.
    bool is_check_due(Duration now) const;
    /// Compares the writes with their present rows, which need no bytes, and forgets the writes
    /// that are gone. An absent row has the etag 0. `owner` is the number of this process.
    Loss check(std::span<StoreRow const> rows, std::uint64_t owner, Duration now);

private:
    void allow_deletion(StoreKey const& key, std::uint64_t etag);
    void add(Write write);
    void update_samples();

    std::vector<Write> writes_;
    std::uint64_t owner_ = 0; // the number of this process at the last check
    Duration checked_at_;
    Duration next_sample_at_;
};

} // namespace janus::detail
