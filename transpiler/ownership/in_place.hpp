//! Recognises statements that can change a value where it is. The place never loses its value, so
//! it may be state, or any other variable that code can see after a panic. Pure; any thread.
#pragma once

#include "ownership/storage.hpp"

#include <optional>
#include <vector>

namespace janus::ownership {

/// The assignment `place = head ++ tails[0] ++ tails[1] …`, where `head` is the same place.
struct Append {
    /// The place, or a call of `get` or `get_or` for an entry that is empty if it is absent.
    semantics::Expr* head = nullptr;
    std::vector<semantics::Expr*> tails;
    bool restores_head = false; ///< A tail may change `head`, whose earlier value counts.
};
/// Returns the parts of the assignment if evaluating all tails and then appending them to the place
/// has the same effect.
std::optional<Append> as_append(semantics::Program const& program,
                                semantics::Assign const& assignment);
/// Does the same for a call of a map's `set`.
std::optional<Append> as_append(semantics::Program const& program, semantics::Call const& call);

/// Returns whether a call is a map's `update` whose function neither waits nor uses the map.
bool is_isolated_update(semantics::Program const& program, semantics::Expr const& call);
/// Returns whether the expression is a closure of the form `|value| value ++ tail`.
bool is_appending_closure(semantics::Expr const& function);

} // namespace janus::ownership
