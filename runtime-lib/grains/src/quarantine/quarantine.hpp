#pragma once
// The quarantine keeps work that has ended a process from ending the next ones. Such work needs an
// Attempt, which is recorded in the ledger before the work runs. See docs/internals/quarantine.md.

#include <atomic>
#include <limits>
#include <list>
#include <map>
#include <memory>
#include <optional>

#include <janus/task.hpp>

#include "activation/part_kind.hpp"
#include "commit/grain_context.hpp"
#include "observe/metrics.hpp"
#include "quarantine/attempt_ledger.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

struct AttemptRequest;

/// Describes work that may have been running when a process ended.
struct RecoveredWork {
    WorkKind kind;
    std::string name;       ///< Tells the work from the grain's other work of this kind.
    std::string text;       ///< The grain's name follows it, as in `the reminder 'tick' of`.
    std::int64_t first = 0; ///< With `last`, a range of post numbers.
    std::int64_t last = 0;
};

/// Says whether the work of an Attempt may run. The verdicts from `run` on are final.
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

/// An Attempt is the permission to run work that may have ended an earlier process. It is the
/// interface of the quarantine for the parts of a grain. Only the actor that has made it uses it.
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

/// AttemptQueue decides which recovered work of one process may run, and what the ledger must say
/// before it does. It works in rounds: `plan`, a write of the ledger, and `confirm`. A round whose
/// write has failed is planned again. It is not thread-safe.
class AttemptQueue {
public:
    struct Times {
        Duration elapsed; ///< Since the start of this process.
        Timestamp wall;
        Timestamp last_loss; ///< The time at which a process may last have ended.
    };

    /// `process` identifies this process in the ledger, and must not be 0.
    explicit AttemptQueue(std::uint64_t process) : process_(process) {}

    /// Queues an attempt. The result stays valid until a round after its `cell` has become null.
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
    void plan_waiting(AttemptLedger& ledger, Times const& now);
    void add_own_entries(AttemptLedger& ledger) const;

    std::uint64_t const process_;
    bool is_stop_requested_ = false;
    std::size_t waiting_count_ = 0;
    std::list<AttemptRequest> requests_; // in the order of their arrival
    std::list<AttemptRequest> ended_;    // the stored ledger may still list these
};

/// Quarantine keeps the ledger in step with the attempts of one node, and reports quarantined work.
/// A simulated node has none unless a test adds it. Any thread may use it.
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
    /// Calls `refresh`, and waits briefly for its result, so that no activation has to. Call it
    /// from outside the workers.
    void load();
    /// Returns false while an activation must wait for the first reading of the ledger.
    bool is_loaded() const { return is_loaded_.load(); }
    /// Calls `refresh`, and wakes the grain when `is_loaded` has become true.
    void wake_when_loaded(Address grain);
    /// Makes `is_loaded` true, also if the ledger does not exist or has not been read in time.
    void end_loading();
    /// Waits briefly until the ledger lists no attempt of this process. Call it at shutdown.
    void flush();
    /// See `AttemptQueue::waiting_count`.
    std::size_t waiting_count();

    // -- The ledger as it was last read, without the attempts of this process
    bool has_entries() const { return has_entries_.load(); }
    std::optional<LedgerEntry::State> state_of(std::uint64_t subject);
    std::vector<LedgerEntry> quarantined();

private:
    friend Attempt;
    class Recorder;

    void request_round();
    Task<StoreStatus> run_round();
    void publish(AttemptLedger const& ledger);
    bool has_attempts();

    GrainHost& host_;
    GaugeMetric<0> gauge_;
    std::atomic<Timestamp> last_loss_;
    std::atomic<bool> has_entries_{false};
    std::atomic<bool> is_started_{false};
    std::atomic<bool> is_loaded_{false};
    std::atomic<bool> needs_round_{false};
    Lock lock_;                // guards the rest
    Cell* recorder_ = nullptr; // null unless the Recorder is running
    AttemptQueue queue_;
    std::map<std::uint64_t, LedgerEntry::State> states_; // by subject
    std::vector<LedgerEntry> quarantined_;
    std::vector<Address> awaiting_load_;
};

/// Calls `Quarantine::note_loss` if the node has a quarantine.
void note_process_loss(Runtime& runtime);
/// Calls `Quarantine::note_stop_request` if the node has a quarantine.
void note_stop_request(Runtime& runtime);

/// Returns the kind of the part that makes an Attempt for a grain's activation, if recovered work
/// is the only reason for that. The attempt covers schema migration, `on_activate` and the hooks of
/// an expiry.
PartKind const& quarantine_kind();

/// Empties `attempt`, and ends it once the commit of the present turn has begun. Encoding the state
/// is thus a part of the attempt, because that may be what exhausts the memory.
void end_with_turn(GrainContext const& grain, Attempt& attempt);

} // namespace janus::detail
