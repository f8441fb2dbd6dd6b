//! Declares the passes over imports, types, metrics, C functions and unused values. Each heading
//! names the file that explains them.
#pragma once

#include "semantics/environment/environment.hpp"

#include <functional>
#include <memory>

namespace janus::semantics {

// -- c_functions.cpp

/// Checks the C functions that janusc declares itself. Reports S2032 for each parameter and result
/// whose type C does not have, and for each annotation that does not fit its type.
void check_c_functions(Program const& program, diagnostics::Diagnostics& diagnostics);

// -- growing_types.cpp

/// Reports S2002 for each use that makes a type argument grow in a cycle.
void reject_growing_types(Program& program, diagnostics::Diagnostics& diagnostics);

// -- imported_methods.cpp

/// Reports (S4004) each direct call of a method whose module the caller's module does not import,
/// not even indirectly. Calls through a bound or a `&dyn` need no import.
void check_imported_methods(Owner owner, diagnostics::Diagnostics& diagnostics);

// -- imports.cpp

/// Returns the program that consists of only the module and its imports, prepared for lowering and
/// with the same spans, or null if that program has errors.
using AnalyzeAlone = std::function<std::unique_ptr<Program>(Module const&)>;

/// Reports S2031 for each import that would need other C++ than its own translation has generated.
/// The program must be prepared for lowering. Not thread-safe for one program.
void check_import_assumptions(Program& program, AnalyzeAlone const& analyze_alone,
                              diagnostics::Diagnostics& diagnostics);

// -- metric_calls.cpp

struct MetricName {
    std::string_view family; ///< The name without the `_total` of a counter.
    Span span;
};

/// Reports P0010 for an invalid or reserved name, label or bucket, and S2001 for an update with the
/// wrong number of label values. Returns the valid names that `owner` declares.
std::vector<MetricName> check_metric_calls(Owner owner, diagnostics::Diagnostics& diagnostics);

/// Reports S0008 for each name that is declared twice. `names` are those of the whole program.
void check_metric_names(std::vector<MetricName> const& names,
                        diagnostics::Diagnostics& diagnostics);

// -- recursive_types.cpp

/// Boxes the recursive fields. Reports S4003 for a cycle that cannot be boxed, and for a cycle
/// across modules, whose headers would have to include each other.
void find_recursive_types(Program& program, diagnostics::Diagnostics& diagnostics);

// -- unused_values.cpp

/// Reports each dropped value of the body that is or contains an error (S2010), and fills in
/// `BodyFindings::unused_values`.
void warn_of_dropped_errors(Environment& environment, BodyFindings& body);

/// Reports each of `BodyFindings::unused_values` whose expression has no effects (W0024).
void warn_of_unused_values(Environment& environment);

/// Reports S2010 for each variable of a type `T ! E` that is never read, and for each result that
/// is overwritten in its own block before it is read. `dropped` includes the values that
/// `owner` drops.
void warn_of_unread_results(Environment& environment, Owner owner,
                            std::span<DroppedValue const> dropped);

} // namespace janus::semantics
