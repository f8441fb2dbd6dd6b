#pragma once
// The pieces of which deltas are made; see docs/internals/api.md.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace janus::detail {

/// Writes the delta of an object, which is nothing unless a member has changed.
class MemberDeltas {
public:
    explicit MemberDeltas(std::string& out) : out_(out), start_(out.size()), end_(out.size()) {}

    /// Makes the delta that has just been appended the delta of this member.
    void add(std::string_view quoted_key);
    void add_named(std::string_view name);
    /// Returns whether anything has changed.
    bool finish();

private:
    std::string& out_;
    std::size_t const start_;
    std::size_t end_; // of the members so far
};

/// Writes the delta of an array. Its methods go through the old elements from the front.
class ElementDeltas {
public:
    explicit ElementDeltas(std::string& out) : out_(out), start_(out.size()) {}

    void drop(std::size_t count);
    void keep(std::size_t count);
    /// Keeps one element. If it `has_changed`, its delta has just been appended.
    void update(bool has_changed);
    /// Inserts the value that has just been appended.
    void insert();
    /// Returns whether anything has changed.
    bool finish();

private:
    // One triple of the delta. It has either `kept` or `deltas`.
    struct Step {
        std::size_t dropped = 0;
        std::size_t kept = 0;
        std::string deltas = {};
        std::string items = {};
    };

    void end_step();
    void move_appended_text(std::string& list);

    std::string& out_;
    std::size_t const start_;
    std::string steps_;
    Step step_;
    bool has_changed_ = false;
};

/// Consecutive elements that two lists have in common, and where they begin in each list.
struct CommonRun {
    std::size_t before = 0;
    std::size_t after = 0;
    std::size_t length = 0;
};

/// Compares the hashes of the elements of two lists in linear time. The runs are in order in both
/// lists, but need not be the longest possible.
std::vector<CommonRun> find_common_runs(std::span<std::uint64_t const> before,
                                        std::span<std::uint64_t const> after);

} // namespace janus::detail
