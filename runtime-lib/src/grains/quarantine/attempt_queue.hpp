#pragma once
// AttemptQueue decides which recovered work of one process may run, and what the ledger must say
// before it does. It works in rounds: `plan`, a write of the ledger, and `confirm`. A round whose
// write has failed is planned again. It is not thread-safe.

#include <atomic>
#include <list>

#include <janus/seams.hpp>

#include "quarantine/attempt.hpp"
#include "quarantine/scoreboard.hpp"

namespace janus::detail {

/// What an Attempt shares with the queue. The entry no longer changes once the verdict is final.
struct AttemptRequest {
    AttemptRequest(Cell& grain, LedgerEntry work) : cell(&grain), entry(std::move(work)) {}

    /// These update the scoreboard. The verdict must be final.
    void show_running(std::int64_t number) const;
    void show_idle() const;

    Cell* cell; ///< Is null once the Attempt has ended.
    LedgerEntry entry;
    std::atomic<AttemptVerdict> verdict{AttemptVerdict::recording};
    AttemptVerdict planned = AttemptVerdict::recording;
    Duration granted_at;                    ///< A time of `AttemptQueue::Times::elapsed`.
    Scoreboard const* scoreboard = nullptr; ///< Is set together with the slot of the entry.
    std::atomic<bool> admits_others{false}; ///< See `Attempt::admit_others`.
    /// For a backfill, these are the entries that other processes had for the work at `seen_at`.
    AttemptLedger seen;
    std::optional<Duration> seen_at;
    bool is_suspect = false;
    bool has_begun = false; ///< The queue reads it only after the Attempt has ended.
};

class AttemptQueue {
public:
    struct Times {
        Duration elapsed; ///< Since the start of this process.
        Timestamp wall;
        Timestamp last_loss;         ///< The time at which a process may last have ended.
        bool waits_for_main = false; ///< No work may run yet; see node/startup.hpp.
    };

    explicit AttemptQueue(Random& random) : process_(random.next() | 1), scoreboard_(process_) {}

    AttemptRequest& add(Cell& grain, LedgerEntry work)
    {
        ++waiting_count_;
        return requests_.emplace_back(grain, std::move(work));
    }
    /// Returns what must replace the stored ledger.
    AttemptLedger plan(AttemptLedger ledger, Times const& now);
    /// Gives the planned verdicts to the grains.
    void confirm();
    /// Tells the grains that wait for a write that it will take longer.
    void postpone();

    bool is_empty() const { return requests_.empty() && ended_.empty(); }
    /// Returns the number of attempts that have had no final verdict in the last round, or are new.
    std::size_t waiting_count() const { return waiting_count_; }
    bool is_own(LedgerEntry const& entry) const { return entry.process == process_; }

private:
    // Counts the running attempts that hold others up.
    struct Load {
        std::size_t recent = 0;
        std::size_t running = 0;
        bool is_blocked = false; // a suspect is running, or is the next to run
        // An effect may run for hours, and end its process at any time. It therefore holds other
        // effects up for as long as it runs, which its timeout bounds.
        std::size_t running_effects = 0;
        bool are_effects_blocked = false;
    };

    void remove_ended(AttemptLedger& ledger);
    Load load_at(Duration elapsed) const;
    AttemptVerdict judge(AttemptRequest& request, AttemptLedger& ledger, Load& load,
                         Times const& now);
    void add_own_entries(AttemptLedger& ledger) const;

    std::uint64_t const process_;
    Scoreboard scoreboard_;
    std::size_t waiting_count_ = 0;
    std::list<AttemptRequest> requests_; // in the order of their arrival
    std::list<AttemptRequest> ended_;    // the stored ledger may still list these
};

} // namespace janus::detail
