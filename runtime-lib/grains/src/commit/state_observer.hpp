#pragma once
// A StateObserver is notified of what grains load and commit, so that tests can check that nothing
// is left out. A real run has none. It is called in the turn of the grain concerned.

#include <string_view>

namespace janus {
struct StoreRow;
}

namespace janus::detail {

class GrainContext;
class GrainState;
struct Commit;

class StateObserver {
public:
    /// The circumstances of a commit.
    struct Occasion {
        bool saves_fields; ///< `@persist` requires that the row is brought up to date now.
        bool has_effects;  ///< Replies or messages leave after the commit.
    };

    /// Called when a new activation has decoded its row, before any hook runs.
    virtual void on_restore(GrainContext const& grain, GrainState& state, StoreRow const& row) = 0;
    /// Called before the commit of an `erase`, with the encoded fields as `erase` left them.
    virtual void on_erase(GrainContext const& grain, std::string_view initial) = 0;
    /// Called whenever the grain has looked for changes. The commit is empty if it has found none.
    virtual void on_commit(GrainContext const& grain, GrainState& state, Commit const& commit,
                           Occasion occasion) = 0;
    /// Called when an undone state differs from the state before the turn; see UndoCheck.
    virtual void on_inexact_undo(GrainContext const& /*grain*/) {}
    /// Called when the activation ends. Hibernation does not end it.
    virtual void on_end(GrainContext const& grain) = 0;

protected:
    ~StateObserver() = default;
};

} // namespace janus::detail
