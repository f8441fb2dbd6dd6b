#pragma once
// Quarantine keeps the ledger in step with the attempts of one node, and reports quarantined work.
// A simulated node has none unless a test adds it. Any thread may use it.

#include <atomic>
#include <map>

#include <janus/task.hpp>

#include "observe/metrics.hpp"
#include "quarantine/attempt_queue.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class Quarantine {
public:
    explicit Quarantine(GrainHost& host);

    /// Returns the latest wall time at which a process may have ended. That is at least the start
    /// of this process.
    Timestamp last_loss() const { return last_loss_; }
    /// Reports that another node may have ended.
    void note_loss();
    /// See `AttemptQueue::note_stop_request`.
    void note_stop_request();
    /// Reads the ledger in the background. The store must be open.
    void refresh();
    /// Waits briefly until the ledger lists no attempt of this process. Call it at shutdown.
    void flush();
    /// See `AttemptQueue::waiting_count`.
    std::size_t waiting_count();

    // -- For Attempt
    AttemptRequest& open(Cell& grain, LedgerEntry work);
    void close(AttemptRequest& request);

    // -- The ledger as it was last read, without the attempts of this process
    bool has_entries() const { return has_entries_.load(); }
    std::optional<LedgerEntry::State> state_of(std::uint64_t subject);
    std::vector<LedgerEntry> quarantined();

private:
    class Recorder;

    void request_round();
    Task<StoreStatus> run_round();
    AttemptLedger plan(AttemptLedger const& stored);
    void publish(AttemptLedger const& ledger);
    bool has_attempts();

    GrainHost& host_;
    GaugeMetric<0> gauge_;
    std::atomic<Timestamp> last_loss_;
    std::atomic<bool> has_entries_{false};
    std::atomic<bool> is_started_{false};
    std::atomic<bool> needs_round_{false};
    Lock lock_;                // guards the rest
    Cell* recorder_ = nullptr; // null unless the Recorder is running
    AttemptQueue queue_;
    std::map<std::uint64_t, LedgerEntry::State> states_; // by subject
    std::vector<LedgerEntry> quarantined_;
};

/// Calls `note_loss` if the node has a quarantine.
void note_process_loss(Runtime& runtime);
/// Calls `note_stop_request` if the node has a quarantine.
void note_stop_request(Runtime& runtime);

} // namespace janus::detail
