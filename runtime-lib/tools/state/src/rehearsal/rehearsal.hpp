#pragma once
// The parts of `janusc test --upgrade-from`: the two versions of the program, the report, and the
// two checks. See docs/internals/rehearsal.md.

#include <memory>
#include <string>

#include <janus/values/time_values.hpp>

#include "schema/schema.hpp"
#include "schema_diff.hpp"
#include "sim/rehearsal/step.hpp"

namespace janus::tool {

using namespace janus::schema;
using namespace janus::detail::rehearsal;

/// Thrown when a step has crashed or hung its process.
struct StepEnded {
    Defect defect;
};

class StepServer;

/// Version is one of the two built programs of a rehearsal.
struct Version {
    /// Runs a step in a new process. Throws StepEnded, or Problem if the program cannot run at all.
    StepResult run(StepRequest const& request, Snapshot const& snapshot = {}) const;
    /// Returns the schema of the type that has this name, or null.
    Schema const* schema_of(std::string_view type) const;
    std::string_view title() const { return is_new ? "the new version" : "the old version"; }

    bool is_new = false;
    std::string folder; ///< The working folder, in which the program finds its janus.toml.
    std::string program;
    std::vector<std::string> arguments = {};
    std::vector<Schema> schemas = {};
    mutable std::shared_ptr<StepServer> server = {}; ///< The first step starts it.
};

enum class Direction : std::uint8_t { upgrade, rollback };

/// Report gathers the defects of a rehearsal by their kind and place, and prints them.
class Report {
public:
    explicit Report(std::vector<std::string> accepted) : accepted_(std::move(accepted)) {}

    /// Adds a defect. `origin` says which store has shown it. Returns false if it is accepted.
    bool add(Direction direction, Defect const& defect, std::string const& origin);
    /// Adds a remark that fails nothing, unless there already is one on the same subject.
    void note(std::string const& subject, std::string text);
    bool has_finding_at(std::string const& place) const;
    /// Returns whether the upgrade itself has a defect that is not accepted.
    bool fails_upgrade() const;
    /// Prints everything, ending with the verdict, and returns the exit code.
    int print() const;

    /// What the receiving versions were given, summed over all handovers.
    struct Totals {
        std::size_t handovers = 0;
        std::size_t grains = 0;
        std::size_t posts = 0;
        std::size_t reminders = 0;
        std::size_t calls = 0;
        std::size_t outcomes = 0; ///< Of workflows that were handed over at a step.
    } totals;

    /// The fields, as `TYPE.FIELD`, whose stored values the old version cannot reproduce. Each maps
    /// to the origin of the first store that has such a value.
    std::map<std::string, std::string> set_fields;

private:
    struct Finding {
        Direction direction;
        Defect first;
        std::string origin;
        std::size_t count = 0; // in the store of `origin`

        // Returns whether the old version leaves the data intact, but cannot use it.
        bool is_refusal() const;
    };

    bool is_accepted(Finding const& finding) const;
    void print(Finding const& finding) const;
    std::string_view verdict() const;

    std::vector<std::string> accepted_;
    std::vector<Finding> findings_;
    std::map<std::string, std::string> notes_;
};

/// Reports on standard error how far a rehearsal has come. On a terminal it rewrites one line,
/// which the destructor erases. Otherwise it writes a line now and then, so that a log shows why
/// the command takes long.
class RehearsalProgress {
public:
    RehearsalProgress();
    RehearsalProgress(RehearsalProgress const&) = delete;
    RehearsalProgress& operator=(RehearsalProgress const&) = delete;
    ~RehearsalProgress() { erase(); }

    void show(std::string const& text);
    void erase() const;

private:
    bool const is_terminal_;
    Duration next_line_at_; // on the boot clock
};

/// A handover gives the store that one version has left to the other version, and judges the
/// result. The first version serves as the control, so that only the effects of the change are
/// reported.
struct Handover {
    Version const& from;
    Version const& to;
    Snapshot const& snapshot;
    std::uint64_t seed = 1;
    std::string origin; ///< Continues the word "found" in the report.
};

/// Returns the store as `to` leaves it, or nothing after a defect that would only cause others.
std::optional<Snapshot> hand_over(Handover const& handover, Report& report);

/// Returns whether a row has the state of a grain.
bool is_grain_row(Rows::value_type const& row);

struct RehearsedTest {
    Version const* version;
    std::size_t index; ///< Among the tests of that version.
    std::string title;
};

/// Hands the workflows of the tests over at each of their steps, and reports those that then do
/// what neither version does alone. Also notes the steps that the tests do not reach, and those for
/// which it has no verdict.
void compare_outcomes(Version const& older, Version const& newer,
                      std::vector<RehearsedTest> const& tests, Report& report,
                      RehearsalProgress& progress);

/// Returns the stored names of the steps, or nothing unless the schema is that of a workflow.
std::vector<std::string> steps_of(Schema const& schema, bool includes_retired = true);

} // namespace janus::tool
