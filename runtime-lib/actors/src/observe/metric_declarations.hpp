#pragma once
// The metrics that a program has declared. Like the tables of types, the declarations belong to the
// process and are never destroyed; their values belong to each node. Any thread may call these
// functions.

#include <source_location>
#include <string>
#include <vector>

#include "observe/metric_values.hpp"

namespace janus::detail {

/// The limit keeps names that are computed from a program's input from using up the memory.
inline constexpr std::size_t max_declared_metrics = 1'000;

struct MetricDeclaration {
    MetricType type;
    std::string name;
    std::string help;
    std::vector<std::string> label_names;
    std::vector<double> bounds = {};
    std::size_t index = 0; // the position among all declarations; set by `declare_metric`
};

/// Returns the stored declaration. Repeating a declaration returns the first one. Panics if the
/// declaration is invalid, or if it differs from an earlier one with the same name. The transpiler
/// checks literals by the same rules, and tests/tools/driver/metrics.sh checks that the two agree.
MetricDeclaration const& declare_metric(MetricDeclaration declaration, std::source_location where);

/// Returns all declarations so far, in their order.
std::vector<MetricDeclaration const*> declared_metrics();

} // namespace janus::detail
