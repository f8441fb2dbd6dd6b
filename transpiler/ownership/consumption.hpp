//! Finds the locals whose values are *consumed*: changed or extended in place, either directly or
//! after they have been passed on. Such a value should be moved, because a change of a copy takes
//! linear time. The results only choose between forms of C++ with the same meaning.
#pragma once

#include "semantics/program/program.hpp"

#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace janus::ownership {

/// A read of a place or an entry whose value ends up in a local, or is extended at once.
struct Transfer {
    semantics::Expr const* read = nullptr;
    semantics::Local const* into = nullptr;      ///< Null if the value is extended at once.
    semantics::Pattern const* pattern = nullptr; ///< The pattern that binds `into`, if any.
};

/// Reads the bodies of functions on demand, and caches its results. Used by one thread.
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

    bool can_take_by_value(semantics::Function const& function, semantics::Local const& parameter);

    semantics::Program const& program_;
    std::unordered_map<semantics::Expr const*, std::vector<Transfer>> transfers_;
    std::unordered_multimap<semantics::Local const*, semantics::Local const*> passed_to_;
    std::unordered_map<semantics::Local const*, semantics::Expr*> body_of_; // for parameters
    std::unordered_set<semantics::Local const*> consumed_;
    std::unordered_set<semantics::Local const*> only_read_;
};

} // namespace janus::ownership
