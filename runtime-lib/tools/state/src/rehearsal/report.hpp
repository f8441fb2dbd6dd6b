#pragma once
// Report gathers the defects of a rehearsal by their kind and place, and prints them.

#include "version.hpp"

namespace janus::tool {

enum class Direction : std::uint8_t { upgrade, rollback };

/// The value of `--accept` that accepts everything that the old version refuses.
inline constexpr std::string_view no_rollback_word = "no-rollback";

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

} // namespace janus::tool
