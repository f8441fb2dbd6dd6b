#pragma once
// The Ledger records what each handler has found and left, and a History explains the rows of a
// database by those records. The checks trust nothing that the runtime says about a transaction.

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include <janus/values/errors/ask_error.hpp>

#include "plan.hpp"

namespace transaction_workload {

using Rows = std::map<janus::StoreKey, janus::StoreRow>;

/// Summarises the state of an account. The default is the state of an erased account.
struct Fields {
    std::int64_t version = 0; ///< The attempt that has last changed the account.
    std::int64_t balance = 0; ///< It may be negative, and the sum of all balances is 0.
    std::string name = {};    ///< It is unique unless it is empty.
    std::uint64_t journal_digest = 0;
    std::int64_t added = 0; ///< Like `version`, but only the second version of the program has it.

    friend bool operator==(Fields const&, Fields const&) = default;
};

enum class Action : std::uint8_t {
    write,
    read,
    rename,
    close, ///< Erases the account, and refuses if money would be lost with it.
    refuse,
    panic,
};

/// The share of one account in a job.
struct Part {
    std::int64_t account = 0;
    Action action = Action::write;
    std::size_t parent = 0; ///< The part that enlists this one, unless this one is the first.
    std::string name = {};  ///< For `Action::rename`.
};

/// Says how a job reaches its first account. The first four ways start an atomic turn.
enum class Way : std::uint8_t { ask, key, step, post, plain_ask, send, reminder, hook };

struct Attempt;

/// Work that must take effect at most once.
struct Job {
    Way way = Way::ask;
    std::vector<Part> parts = {};
    Attempt const* cause = nullptr;      ///< The job is an effect of this attempt.
    std::vector<Part> posted_parts = {}; ///< If there are any, its handler posts them as a job.
    std::int64_t id = 0;
    int attempts = 0;
    std::string outcome = {}; ///< The first reply that has said whether the job takes effect.
    bool is_refused = false;  ///< A reply has said that it never does.

    bool has(Action action) const { return std::ranges::count(parts, action, &Part::action) != 0; }
    bool enlists_twice() const;
};

/// One run of a handler that has not refused.
struct Turn {
    std::size_t part = 0;
    std::int64_t account = 0;
    Fields before = {};
    Fields after = {};
    bool sees_added = false; ///< Whether the node knows `Fields::added`.
};

/// One run of a job's first handler, and the turns that it has enlisted.
struct Attempt {
    Job* job = nullptr;
    std::int64_t id = 0;
    bool is_return = false; ///< The attempt is the sender's `on_returned`.
    std::vector<Turn> turns = {};
    /// Orders the attempts by the end of their last turn. All of an attempt's accounts are held at
    /// that moment, so this is the serial order, as under two-phase locking.
    std::int64_t position = 0;
    bool was_stored = false; ///< By any database, even if a failover has lost it since.
};

class Ledger;

/// The serial history that leads to the rows of one database.
struct History {
    /// Appends the attempts that the rows have gained, and checks that running those one after the
    /// other gives exactly these rows.
    void follow(Ledger& ledger, Rows const& rows);

    std::array<Fields, account_count + 1> accounts = {};
    /// The versions that each account has had.
    std::array<std::vector<std::int64_t>, account_count + 1> versions = {};
    std::map<Job const*, Attempt const*> committed = {};

    bool contains(Attempt const& attempt) const;

private:
    struct DecodedRow {
        std::uint64_t etag = 0;
        std::uint64_t write_id = 0;
        Fields fields = {};
    };

    bool try_decode(Ledger& ledger, Rows const& rows);
    void collect(Ledger& ledger, std::int64_t version, std::map<std::int64_t, Attempt*>& found);
    void replay(Ledger& ledger, Attempt& attempt);

    std::array<DecodedRow, account_count + 1> rows_ = {};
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
    /// Adds a transaction with random parts.
    Job& draw_job(Way way, Attempt const* cause = nullptr);
    Attempt& begin_attempt(Job& job);
    void add_turn(Attempt& attempt, Turn turn);
    Job& job(std::int64_t id) { return jobs.at(static_cast<std::size_t>(id - 1)); }
    Attempt& attempt(std::int64_t id) { return attempts_.at(static_cast<std::size_t>(id - 1)); }

    /// Checks a reply that names the attempt which has taken effect.
    void on_success(Job& job, std::int64_t attempt_id);
    /// Checks the error with which a call or a step has ended, or a post has come back.
    void on_error(Job& job, std::string const& name, bool maybe_executed);
    /// Checks a read that began when the account's history had the length `known_versions`.
    void on_read(std::int64_t account, std::size_t known_versions, std::int64_t version);
    /// Returns a job that must still take effect or be refused, or null.
    Job const* find_unfinished() const;
    /// Checks that no refused job has taken effect, and counts those that have.
    void check_at_rest();

    /// Prints the line if the run is verbose.
    void trace(std::string_view line);
    bool is_verbose() const { return is_verbose_; }
    /// Records a violation, unless there is one already, from which this one may follow.
    void fail(std::string_view problem, std::string_view detail);

    Plan const plan;
    janus::detail::ManualClock clock;
    std::deque<Job> jobs;
    History history;
    /// Is called after each turn with its attempt, so that faults can be aimed at transactions.
    std::function<void(Attempt const&)> after_turn;
    std::map<std::string, int> counts; ///< How often the run has met each situation.
    std::string violation;
    /// Returns whether an asynchronous standby has taken over.
    std::function<bool()> has_lost_commits;
    bool has_dead_posts = false;
    bool is_at_rest = false;

private:
    Action draw_action();
    bool is_explained(Job const& job, std::string const& error) const;
    void record_outcome(Job& job, std::string outcome);

    bool const is_verbose_;
    janus::detail::SeededRandom random_{janus::detail::mixed(plan.seed + 0x7ED6)};
    std::deque<Attempt> attempts_;
    std::int64_t turn_count_ = 0;
};

std::string describe(Job const& job);

} // namespace transaction_workload
