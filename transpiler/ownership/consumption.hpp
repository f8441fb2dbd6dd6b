//! Finds the values that are changed in place, and the copies that would make such a change slow.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "semantics/program/program.hpp"

namespace janus::ownership {

/// The names that one `let` or one pattern binds to a copy of a place.
struct SharedCopy {
    semantics::Expr const* value = nullptr; ///< The initialiser, or the matched value.
    std::vector<semantics::Local const*> locals;
    semantics::Path source;
};

struct SharedCopies {
    /// For each `Call` or `Assign` that changes a place, the copies of that place which are in
    /// scope. The key is untyped because a call is an `Expr` and an assignment is a `Stmt`.
    std::map<void const*, std::vector<SharedCopy>> at_change;
    /// The matched values that share something which the body changes after their `if` or `match`.
    std::set<semantics::Expr const*> outlived;
};

/// Finds the variables that hold a copy of a place while that place is changed. The change copies
/// the shared storage, unless the variable has been released before. Pure; any thread.
SharedCopies find_shared_copies(semantics::Expr& body);

/// Returns the place of which the value, or its content if it is an option, is a copy.
std::optional<semantics::Path> copied_place(semantics::Expr const& value);

/// A read of a place or an entry whose value ends up in a local, or is extended at once.
struct Transfer {
    semantics::Expr const* read = nullptr;
    semantics::Local const* into = nullptr;      ///< Null if the value is extended at once.
    semantics::Pattern const* pattern = nullptr; ///< The pattern that binds `into`, if any.
};

/// Finds the locals whose values are *consumed*: changed or extended in place, either directly or
/// after they have been passed on. Such a value should be moved, because a change of a copy takes
/// linear time. The results only choose between forms of C++ with the same meaning. Reads the
/// bodies of functions on demand, and caches its results. Used by one thread.
class Consumption {
public:
    explicit Consumption(semantics::Program const& program) : program_(program) {}

    /// Reads a body and its closures, and returns the transfers outside the closures.
    std::vector<Transfer> const& read(semantics::Expr& body);
    /// Returns whether a local of a body that has been read is consumed.
    bool is_consumed(semantics::Local const& local);
    /// Returns whether the function consumes its parameter, and therefore takes it by value.
    bool takes_by_value(semantics::Function const& function, semantics::Local const& parameter);

private:
    class Reader;

    /// Returns whether passing the parameter by value would keep the function's meaning. If so,
    /// records the function's body, which `is_consumed` reads on demand.
    bool register_candidate(semantics::Function const& function, semantics::Local const& parameter);

    semantics::Program const& program_;
    std::unordered_map<semantics::Expr const*, std::vector<Transfer>> transfers_;
    std::unordered_multimap<semantics::Local const*, semantics::Local const*> passed_to_;
    std::unordered_map<semantics::Local const*, semantics::Expr*> body_of_; // for parameters
    std::unordered_set<semantics::Local const*> consumed_;
    std::unordered_set<semantics::Local const*> only_read_;
};

} // namespace janus::ownership
