#pragma once
// MessageComparison reports whether two versions of a program understand each other's messages and
// replies. It follows the rules of ValueReader. During an upgrade every type may travel in both
// directions, because old and new nodes both call and host grains.
//
// A change is an error if it makes the nodes refuse or misread what the old version sends today, or
// what the new version cannot avoid sending. It is a note if it affects only new values.

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "schema_diff.hpp"

namespace janus::tool {

class MessageComparison {
public:
    // Appends the differences to `found`. A type that several grains use is reported once.
    explicit MessageComparison(std::vector<Difference>& found) : found_(found) {}

    // Compares the protocols of one grain, and all types that they can reach.
    void compare_grain(std::string const& grain, Type const& before, Type const& now);
    // Compares the error types that an `Error` can hold, and reports only errors.
    void compare_errors(Type const& before, Type const& now);

private:
    // The names of the protocols that only one of the two versions has.
    struct Unmatched {
        std::vector<std::string> removed;
        std::vector<std::string> added;
    };

    Unmatched compare_protocols(Type const& before, Type const& now);
    bool report_renamed(Unmatched const& protocols);
    void compare(std::string const& place, Type const& before, Type const& now);
    void compare_parts(std::string const& place, Type const& before, Type const& now);
    void compare_reference(std::string const& place, Type const& before, Type const& now);
    void compare_members(std::string const& outer, Type const& before, Type const& now);
    void report_field(std::string const& place, Member const& field, bool is_new);

    void error(std::string place, std::string text);
    void note(std::string place, std::string text);

    std::vector<Difference>& found_;
    std::set<std::pair<std::string, std::string>> seen_; // the names of types already compared
};

} // namespace janus::tool
