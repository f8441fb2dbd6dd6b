#pragma once
// Connects the metrics to the node of the running actor. The source file implements
// janus/metrics.hpp.

#include <string_view>

namespace janus::detail {

/// Logs a warning about a metric, on the node of the running actor if there is one.
void warn_about_metric(std::string_view line);

/// Makes histograms remember the sampled spans in which they are updated.
void record_exemplars() noexcept;

} // namespace janus::detail
