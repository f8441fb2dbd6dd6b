#pragma once
// The Ledger records what the grains and their callers see, and judges it without looking into the
// runtime. A message carries only the number of a job. Each run of a handler is a turn, which
// writes its own number into the grain's state. The state that the grain finds later therefore
// shows which turns were kept.

#include <deque>
#include <map>
#include <vector>

#include "plan.hpp"
#include "sim/timeline.hpp"

namespace grain_workload {

using janus::Duration;

/// The rules of docs/reference/grain-guarantees.md, and what else a run must satisfy.
enum class Rule : std::uint8_t {
    atomicity,
    admission,
    keys,
    execution,
    quarantine,
    bookkeeping,
    erasure,
    delivery,
    workflows,
    browsers,
    coverage,
    invariants,
};

/// How a job reaches its grain.
enum class Way : std::uint8_t { ask, key, send, post, reminder, timer, task, hook };
/// How the handler of a job ends.
enum class Ending : std::uint8_t {
    returns,
    refuses,
    is_busy_once,
    passes_error_on, ///< It asks another grain, and replies with the error if that fails.
    panics_once,
    panics,
    ends_process
};
/// What a handler does besides changing the state.
enum class Action : std::uint8_t { none, random, uses_parts, fans_out, reports_back, works_slowly };
/// What a handler does to the state before it changes the state.
enum class Reset : std::uint8_t { none, erases, only_erases };
/// What has become of a change. An erased state does not show which of several erasures it is from.
enum class Fate : std::uint8_t { kept, unknown, undone };

struct Turn;

struct Job {
    std::int64_t grain = 0;
    Way way = Way::ask;
    Action action = Action::none;
    Ending ending = Ending::returns;
    Reset reset = Reset::none;
    Turn* cause = nullptr; ///< null if the job is not the effect of a turn
    int depth = 0;         ///< the length of the chain of causes
    std::int64_t id = 0;
    std::string_view caller{}; ///< is set for an exposed call
    int attempts = 0;
    int calls = 0;        ///< counts the calls of `request`
    int denied_calls = 0; ///< counts the calls that were reported as not executed
    Duration last_attempt{};
    bool has_saved = false;          // An attempt has called `save()`.
    std::vector<Turn*> turns{};      ///< includes the turns of `on_returned`
    std::vector<Job const*> asked{}; ///< what its handlers have asked other grains for
};

struct Turn {
    std::int64_t id = 0;
    std::int64_t grain = 0;
    Job* job = nullptr;
    Duration time{};
    bool is_durable = false;   ///< its effects promise that its changes are stored
    bool is_abandoned = false; ///< it panicked or was undone by a refusal
    Fate stored = Fate::kept;
    Fate replicated = Fate::kept;
    std::string evidence{}; ///< names an effect that was seen, if there is one
};

/// The values that one field of a grain has had, without those that were rolled back.
class Lineage {
public:
    explicit Lineage(Fate Turn::* fate) : fate_(fate) {}

    void add(Turn& turn, std::int64_t value) { entries_.push_back({&turn, value}); }
    std::int64_t value() const { return entries_.back().value; }
    Turn const* last_turn() const { return entries_.back().turn; }
    /// Undoes the turns after the last one that left `found`. Returns false if there is none.
    bool roll_back_to(std::int64_t found);
    /// Returns whether the field was `found` at some time after the turn with the number `since`.
    bool has_had(std::int64_t found, std::int64_t since) const;
    /// Starts again with an empty field, which does not tell whether the latest turns were stored.
    void forget();

private:
    struct Entry {
        Turn* turn = nullptr;
        std::int64_t value = 0;
    };

    Fate Turn::* fate_;
    std::vector<Entry> entries_{Entry{}};
    std::size_t loaded_ = 0; // the index of the entry that the last activation found
};

struct GrainRecord {
    Lineage stored{&Turn::stored};
    Lineage replicated{&Turn::replicated};
    void const* object = nullptr; ///< of the latest activation
    bool has_deactivated = false; ///< the latest activation has run `on_deactivate`
    std::int64_t last_confirmed = 0;
    int expiries_since_use = 0;
    std::map<Event, int> events;
};

class Ledger {
public:
    Ledger(Plan const& run_plan, bool is_verbose) : plan(run_plan), is_verbose_(is_verbose) {}

    Duration now() { return janus::nanoseconds(clock.boot_nanoseconds()); }
    std::int64_t below(std::int64_t limit);
    bool chance(Feature feature, std::int64_t one_in)
    {
        return plan.has(feature) && below(one_in) == 0;
    }

    Job& add(Job job);
    /// Adds a job whose handler uses the features of the plan at random.
    Job& draw_job(Way way, std::int64_t grain, Turn* cause = nullptr);
    Turn& add_turn(Job& job, std::int64_t grain);
    Job& job(std::int64_t id) { return jobs_.at(static_cast<std::size_t>(id - 1)); }
    Turn& turn(std::int64_t id) { return turns_.at(static_cast<std::size_t>(id - 1)); }
    GrainRecord& record(std::int64_t grain) { return grains_.at(static_cast<std::size_t>(grain)); }
    /// Returns when the last handler of a job has run.
    Duration last_turn_time() const { return turns_.empty() ? Duration() : turns_.back().time; }
    /// Records that an effect of the turn has been seen.
    void confirm(Turn& turn, std::string evidence);

    /// Prints the line if the run is verbose.
    void trace(std::string_view line);
    /// Records a violation unless `holds`. Only the first `detail` of each `problem` is kept.
    void expect(bool holds, Rule rule, std::string_view problem, std::string_view detail = {});
    /// Checks that no undone turn has had an effect, and that no job has had two.
    void check_safety();
    /// Checks that every job has had its effect. All grains must have been read at rest.
    void check_completeness();
    /// Returns one line for each violation.
    std::string report() const;

    Plan const plan;
    janus::detail::ManualClock clock;
    Duration last_activity;  ///< when the code of a grain last ran
    bool is_at_rest = false; ///< the hooks must start no further work
    bool has_lost_session = false;
    Duration watched_until;       ///< a poll may activate a grain until then
    Job const* poison = nullptr;  ///< a run has at most one job that ends its process
    std::size_t max_recorded = 1; ///< that one process has had in the quarantine's ledger at once
    int ends_after_stop = 0;      ///< the poison has ended so many processes that were draining
    int dead_posts = 0;

private:
    bool const is_verbose_;
    janus::detail::SeededRandom random_{janus::detail::mixed(plan.seed + 0x1ED6)};
    std::deque<Job> jobs_;
    std::deque<Turn> turns_;
    std::array<GrainRecord, grain_count> grains_;
    std::map<std::string, std::string> violations_;
};

std::string describe(Job const& job);

} // namespace grain_workload
