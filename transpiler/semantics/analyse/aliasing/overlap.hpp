//! Decides whether code can invalidate a reference, from the code's accesses. Two paths overlap if
//! they name the same variable, or if one begins at a reference and the types allow it.
//! Conservative. Pure; any thread. Needs `find_indirect_accesses` to have run.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Returns whether the code may change or move the storage that a C++ expression for `value` refers
/// to. For a slice, that is the slice itself.
bool may_change(Program const& program, Accesses const& code, Expr const& value);
bool may_change(Program const& program, Accesses const& code, Path const& place);
/// Returns whether the code may change the elements that a slice views. False for other types.
bool may_change_elements(Program const& program, Accesses const& code, Expr const& slice);

/// What code may do to the collections and options on the way to a place.
struct Disturbance {
    bool moves = false;  ///< It changes one of them, which may move or destroy the place.
    bool shares = false; ///< It copies one of them, and the copy would see later writes.

    explicit operator bool() const { return moves || shares; }
};
Disturbance disturbance(Program const& program, Accesses const& code, Path const& place);

/// Returns whether only lists can move the place, so that pinning their storage keeps it alive.
bool is_pinnable(Path const& place);

/// Returns whether the variable that the place belongs to can be changed where the place is named.
bool is_changeable(Expr const& place);
/// Returns the place that a call may change through this argument: the argument itself, or what it
/// is a slice or trait object of. Null if there is none.
Expr const* lent_place(Expr const& call, Expr const& argument);

/// How a call gets a place that it may change.
enum class Lending : std::uint8_t {
    direct, ///< As a plain reference, because nothing disturbs the place.
    pinned, ///< As a reference into list storage that is kept alive and unshared.
    copied, ///< As a copy that is written back afterwards.
};
/// The argument must have a `lent_place`.
Lending lending_of(Program const& program, Expr const& call, Expr const& argument);

/// Returns whether the code names the place's own variable in an access of this kind that overlaps
/// the place. Unlike the functions above it leaves guesses out, so it is fit for diagnostics.
bool visibly_accesses(Accesses const& code, Path const& place, Access::Kind kind);
/// Returns `disturbance` for the accesses that name the place's own variable.
Disturbance visible_disturbance(Accesses const& code, Path const& place);

} // namespace janus::semantics
