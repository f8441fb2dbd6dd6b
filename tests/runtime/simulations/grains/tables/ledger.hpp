#pragma once
// The Ledger is the model of all tables. Each change makes a new Version with plain sorted maps,
// and the grain keeps its number in an ordinary field. Whatever is undone or lost, that field
// therefore says what the grain's tables must contain, both in its turns and in the store.

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <tuple>
#include <vector>

#include <janus/string.hpp>

#include "../seed_runs.hpp"
#include "plan.hpp"

namespace table_workload {

using Word = std::tuple<janus::String, std::int64_t>;

struct Contents {
    std::map<std::int64_t, janus::String> lines = {};
    std::map<Word, std::int64_t> words = {};
};

/// One state of a grain's tables. Version 0 is that of a new or an erased grain.
struct Version {
    Contents contents = {};
    std::int64_t parent = 0;
    bool was_stored = false;       ///< The version or a later one has been in a row.
    bool precedes_erasure = false; ///< A turn has erased the version or a later one.
};

/// Says how a job reaches its first grain. The first four ways start a turn that may be undone.
enum class Way : std::uint8_t { key, post, transaction, keyed_transaction, ask, send, hook };
enum class Ending : std::uint8_t { returns, refuses, panics };
enum class Work : std::uint8_t { random, scan, erase };

struct Job {
    Way way = Way::ask;
    std::vector<std::int64_t> shelves = {}; ///< The first grain enlists the others.
    Work work = Work::random;
    Ending ending = Ending::returns; ///< It applies once, to the last of the grains.
    bool is_effect = false;          ///< The job has no effects itself, so that the load ends.
    bool only_changes = false;       ///< Such turns are so fast that their commits merge.
    std::int64_t id = 0;

    bool is_atomic() const { return way < Way::ask; }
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
    /// Draws a key or a value. There are so few keys that most uses meet an earlier one.
    void draw(std::int64_t& number);
    void draw(janus::String& text);
    void draw(Word& word);
    template <class T> T draw()
    {
        T value{};
        draw(value);
        return value;
    }

    Job& add(Job job);
    Job& draw_job(Way way, std::int64_t shelf, bool is_effect = false);
    Job& job(std::int64_t id) { return jobs_.at(static_cast<std::size_t>(id)); }

    /// Returns the number of the new version.
    std::int64_t add_version(std::int64_t parent, Contents contents);
    Version& version(std::int64_t id) { return versions_.at(static_cast<std::size_t>(id)); }
    void note_erasure(std::int64_t erased);
    /// Checks that the version in a grain's row continues the one that the row had before.
    void on_stored(std::int64_t shelf, std::int64_t stored);
    /// Reports that another process has stored a version, from which the history starts again.
    void on_replaced(std::int64_t shelf, std::int64_t stored);
    /// Checks that the version which a reply names has been committed.
    void on_reply(std::int64_t replied);

    /// Prints the line if the run is verbose.
    void trace(std::string_view line);
    bool is_verbose() const { return is_verbose_; }
    /// Records a violation, unless there is one already, from which this one may follow.
    void fail(std::string_view problem, std::string_view detail);

    Plan const plan;
    janus::detail::ManualClock clock;
    /// Is called in a turn of the grain before each read, so that faults can be aimed at reads.
    std::function<void(std::int64_t shelf)> before_read;
    std::array<int, shelf_count> running_reads = {};
    seed_runs::Counts counts;
    std::string violation;
    bool has_lost_commits = false; ///< An asynchronous standby has taken over.
    bool is_at_rest = false;       ///< No further random work is done.

private:
    bool const is_verbose_;
    janus::detail::SeededRandom random_{janus::detail::mixed(plan.seed + 0x7AB2)};
    std::deque<Job> jobs_;
    std::deque<Version> versions_{Version{.was_stored = true}};
    std::array<std::int64_t, shelf_count> stored_ = {};
};

std::string describe(Job const& job);

} // namespace table_workload
