//! Decides whether types meet a requirement. This is the one place that does so, for plain code and
//! for instances of generic code alike. Used by one thread.
#pragma once

#include "semantics/environment/environment.hpp"
#include "semantics/generics/changing_calls.hpp"
#include "semantics/generics/requirement.hpp"

#include <optional>
#include <vector>

namespace janus::semantics {

struct RequirementOutcome {
    std::optional<Diagnostic> problem;     // at the span of the requirement; null if it is met
    std::vector<Requirement> consequences; // further requirements that meeting this one brings
};

/// Checks what can be told from the types alone, without following calls. A type parameter is
/// assumed to meet every requirement.
std::optional<Diagnostic> check_types(Environment& environment, Requirement const& requirement);

/// Checks a requirement whose types have no type parameters, and finds the impls that it uses.
/// A `need::Instance` is always met; the caller checks the requirements of that instance.
RequirementOutcome check_requirement(Environment& environment, ChangingCalls const& changing,
                                     Requirement const& requirement);

} // namespace janus::semantics
