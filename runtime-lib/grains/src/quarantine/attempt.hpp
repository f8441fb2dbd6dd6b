#pragma once
// An Attempt is the permission to run work that may have ended an earlier process. It is the
// interface of the quarantine for the parts of a grain. Only the actor that has made it uses it.

#include <memory>
#include <optional>

#include "commit/grain_context.hpp"
#include "quarantine/attempt_ledger.hpp"

namespace janus::detail {

struct AttemptRequest;

struct RecoveredWork {
    WorkKind kind;
    std::string name;       ///< Tells the work from the grain's other work of this kind.
    std::string text;       ///< The grain's name follows it, as in `the reminder 'tick' of`.
    std::int64_t first = 0; ///< With `last`, a range of post numbers.
    std::int64_t last = 0;
};

enum class AttemptVerdict : std::uint8_t {
    recording, ///< The grain is woken after a write, for which it may hold its messages back.
    queued,    ///< The grain is woken later. It must take messages, because a suspect may ask it.
    run,
    skip, ///< An operator has dropped the work, so it counts as done.
    quarantined
};

/// Returns true if a process may have ended since the work became due at this wall time.
bool is_recovered(GrainContext const& grain, Timestamp due);
/// Returns the state in which this node has last seen the work in the ledger, if it has.
/// Quarantined work whose pause is over is reported as `isolated`.
std::optional<LedgerEntry::State> listed_state(GrainContext const& grain, WorkKind kind,
                                               std::string_view name);

class Attempt {
public:
    /// Makes an empty attempt for work that needs no record. Its verdict is `run`.
    Attempt() = default;
    /// Asks for permission. The attempt is empty if no store keeps the grain's work.
    Attempt(GrainContext const& grain, RecoveredWork const& work);
    /// Asks for work on a row that `actor` does without the grain. The text must name the grain.
    Attempt(GrainHost& host, Cell& actor, StoreKey const& row, RecoveredWork const& work);

    bool is_empty() const { return request_ == nullptr; }
    AttemptVerdict verdict() const;
    /// Returns true until the verdict is final.
    bool is_waiting() const { return verdict() < AttemptVerdict::run; }
    /// Returns whether the verdict applies to this post. It may cover fewer than were asked for.
    bool covers(std::int64_t number) const;
    /// Reports that the work begins. Destroying the attempt then clears the work of suspicion.
    void begin();
    /// Reports that the work waits for other work, which must therefore not wait for this attempt.
    void admit_others();
    /// Empties the attempt, and leaves the work as suspect as it was.
    void abandon();

private:
    struct End {
        void operator()(AttemptRequest* request) const;
    };

    void open(Cell& actor, StoreKey const& row, RecoveredWork const& work);

    std::unique_ptr<AttemptRequest, End> request_;
};

} // namespace janus::detail
