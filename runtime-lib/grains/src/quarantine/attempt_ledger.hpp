#pragma once
// AttemptLedger is the content of the one row in which all processes of a store record their
// attempts at recovered work, and keep the quarantined work. See docs/internals/quarantine.md.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <janus/detail/codec/newer_fields.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/store.hpp>
#include <janus/string.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

/// The kinds of work that the runtime repeats by itself. The values are stored.
enum class WorkKind : std::uint8_t {
    post,
    returned_post,
    reminder,
    keyed_call,
    activation,
    segment,
    view,
    effect,
    backfill
};

/// Returns whether the work does not keep the program running.
constexpr bool is_background_work(WorkKind kind)
{
    return kind == WorkKind::backfill;
}

/// Returns whether the work goes back to its sender when it is quarantined, and so never runs
/// again.
constexpr bool is_returned_work(WorkKind kind)
{
    return kind == WorkKind::post || kind == WorkKind::returned_post;
}

/// One attempt at recovered work, or one piece of quarantined work.
struct LedgerEntry {
    /// If several entries cover the same work, the highest state counts.
    enum State : std::uint8_t {
        recorded,   ///< The process may be running the work, together with other recovered work.
        isolated,   ///< The work is a suspect, and the process runs no other.
        dropped,    ///< An operator wants the quarantined work to be skipped.
        quarantined ///< A process has ended while it ran the isolated work.
    };

    std::uint64_t subject = 0; ///< See `subject_of`.
    std::int64_t first = 0;    ///< With `last`, a range of post numbers. Other work has 0.
    std::int64_t last = 0;
    std::uint8_t kind = 0; ///< A WorkKind.
    std::uint8_t state = recorded;
    std::uint64_t process = 0; ///< The random number of the process that makes the attempt, or 0.
    std::int64_t at = 0;       ///< When it got its state, in milliseconds since 1970.
    /// How many attempts may run together with the next attempt at this work, including that one.
    std::uint64_t group_size = 1;
    String text = {}; ///< Describes quarantined work, without secrets.
    NewerFields newer = {};

    /// Returns the state that counts at this wall time. Quarantined work counts as `recorded` again
    /// after a long pause, because kills can get healthy work quarantined.
    State state_at(Timestamp now) const;
    /// Returns the name by which operators refer to the entry.
    std::string id() const;
    /// Returns what has become of quarantined work, and what an operator can do.
    std::string advice() const;

    friend bool operator==(LedgerEntry const&, LedgerEntry const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("subject", subject, "#1");
        archive& stored_field("first", first, "#2");
        archive& stored_field("last", last, "#3");
        archive& stored_field("kind", kind, "#4");
        archive& stored_field("state", state, "#5");
        archive& stored_field("process", process, "#6");
        archive& stored_field("at", at, "#7");
        archive& stored_field("group_size", group_size, "#8");
        archive& stored_field("text", text, "#9");
        newer.serialize_with(archive);
    }
};

using AttemptLedger = std::vector<LedgerEntry>;

/// Returns a hash that identifies a piece of work, or a sequence of posts, in all processes.
std::uint64_t subject_of(StoreKey const& grain, WorkKind kind, std::string_view name);

/// Returns the key of the ledger's row.
StoreKey ledger_key();
/// Decodes the ledger, which is empty if the row is absent or damaged.
AttemptLedger ledger_in(StoreRow const& row);
/// Takes the row from its last writer and stores the ledger in it. That fails with `conflict` if
/// the row has changed since it was `read`. `now` is in milliseconds since 1970.
void replace_ledger(Store& store, StoreRow const& read, AttemptLedger const& ledger,
                    std::int64_t now, Store::Committed done);

} // namespace janus::detail
