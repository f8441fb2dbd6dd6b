#pragma once
// AttemptQueue decides which recovered work of one process may run, and what the ledger must say
// before it does. It works in rounds: `plan`, a write of the ledger, and `confirm`. A round whose
// write has failed is planned again. It is not thread-safe.

#include <atomic>
#include <limits>
#include <list>

#include "quarantine/attempt.hpp"

namespace janus::detail {

/// What an Attempt shares with the queue. The entry no longer changes once the verdict is final.
struct AttemptRequest {
    AttemptRequest(Cell& grain, LedgerEntry work) : cell(&grain), entry(std::move(work)) {}

    /// The `group_size` of work that no earlier process has listed.
    static constexpr std::size_t unlimited = std::numeric_limits<std::size_t>::max();

    Cell* cell; ///< Is null once the Attempt has ended.
    LedgerEntry entry;
    std::atomic<AttemptVerdict> verdict{AttemptVerdict::recording};
    AttemptVerdict planned = AttemptVerdict::recording;
    Duration granted_at; ///< A time of `AttemptQueue::Times::elapsed`.
    /// How many attempts may run together with this one, including itself.
    std::size_t group_size = unlimited;
    std::atomic<bool> admits_others{false}; ///< See `Attempt::admit_others`.
    bool has_begun = false; ///< The queue reads it only after the Attempt has ended.
};

class AttemptQueue {
public:
    struct Times {
        Duration elapsed; ///< Since the start of this process.
        Timestamp wall;
        Timestamp last_loss; ///< The time at which a process may last have ended.
    };

    /// `process` identifies this process in the ledger, and must not be 0.
    explicit AttemptQueue(std::uint64_t process) : process_(process) {}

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
    /// Keeps the attempts of this process out of the ledger from now on. The process has been told
    /// to stop and may be killed for being slow, so its end says nothing about its work.
    void note_stop_request() { is_stop_requested_ = true; }

    bool is_empty() const { return requests_.empty() && ended_.empty(); }
    /// Returns the number of attempts that have had no final verdict in the last round, or are new.
    std::size_t waiting_count() const { return waiting_count_; }
    bool is_own(LedgerEntry const& entry) const { return entry.process == process_; }

private:
    void remove_ended(AttemptLedger& ledger, Timestamp now);
    void plan_waiting(AttemptLedger& ledger, Times const& now);
    void add_own_entries(AttemptLedger& ledger) const;

    std::uint64_t const process_;
    bool is_stop_requested_ = false;
    std::size_t waiting_count_ = 0;
    std::list<AttemptRequest> requests_; // in the order of their arrival
    std::list<AttemptRequest> ended_;    // the stored ledger may still list these
};

} // namespace janus::detail
