#pragma once
// UndoCheck verifies that an undone state encodes as it did before the turn. It covers the stored
// fields, the session fields and the hidden fields that are not bookkeeping. Only the grain's turns
// use it.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace janus::detail {

class GrainContext;
class GrainState;

class UndoCheck {
public:
    /// Returns null unless this is a debug build, or the grain has a StateObserver.
    static std::unique_ptr<UndoCheck> make_if_wanted(GrainContext const& grain, GrainState& state);
    UndoCheck(GrainContext const& grain, GrainState& state) : grain_(grain), state_(state) {}

    void before_turn();
    /// Reports a difference to the StateObserver, and aborts the process if there is no observer.
    void after_undo() const;
    void after_turn() { before_.reset(); }

private:
    // Encoding a growing state before every turn would take quadratic time. A small state is always
    // checked, and a large one for as long as its budget lasts.
    static constexpr std::int64_t initial_budget_bytes = 4 << 20;
    static constexpr std::int64_t budget_bytes_per_turn = 1'024;

    std::string encode() const;

    GrainContext const& grain_;
    GrainState& state_;
    std::optional<std::string> before_; // nothing if the present turn is not checked
    std::int64_t budget_bytes_ = initial_budget_bytes;
};

} // namespace janus::detail
