//! Detects lost updates, in which code reads a place, waits, and then writes a result back. `total
//! += f()` reads `total` before `f` waits, so it overwrites what another task, another actor or a
//! `@reentrant` arm writes meanwhile. The suspension analysis must have run. Not thread-safe for
//! one program.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/walk.hpp"

#include <compare>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace janus::semantics {

/// A variable, or a part of it that is reached through fields.
struct ChangedPlace {
    Local* local = nullptr;
    Global* global = nullptr; // Both pointers are null if the place has no variable.
    std::vector<Field const*> fields;

    explicit operator bool() const { return local || global; }
    friend auto operator<=>(ChangedPlace const&, ChangedPlace const&) = default;
};

/// An update that waits between reading and writing its place, such as `total += f()`,
/// `x = x + f()` or `names.push(names.len() + f())`.
struct WaitingUpdate {
    Span span;
    Expr const* place = nullptr;
    std::optional<BinaryOp> adds; // the operator of a compound assignment such as `+=`
};

struct Changes {
    std::set<ChangedPlace> places;
    /// Keyed by place and source position.
    std::map<std::pair<ChangedPlace, std::uint64_t>, WaitingUpdate> waiting;

    void add(ChangedPlace const& place, WaitingUpdate const& update);
    void merge(Changes other);
};

/// What each function changes, directly or through its callees: the state of its actor,
/// module-level variables and borrowed parameters.
using FunctionChanges = std::map<Function const*, Changes>;
FunctionChanges find_function_changes(Program& program);

/// Reports S3024 for each lost update that can be seen in `owner` alone. Call it once captures and
/// suspension are known. Returns the module-level variables that the owner changes if it is an
/// actor, and its updates of such variables in any case.
Changes warn_of_lost_updates(FunctionChanges const& functions, Owner owner,
                             diagnostics::Diagnostics& diagnostics);

/// Reports S3024 for the updates of module-level variables that actors change. `all` merges the
/// results of `warn_of_lost_updates` for the whole program.
void warn_of_lost_global_updates(Changes const& all, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
