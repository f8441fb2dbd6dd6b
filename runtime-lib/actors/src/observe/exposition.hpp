#pragma once
// Writes metrics in the two text formats that Prometheus scrapes. The functions are pure.

#include <span>
#include <string>
#include <string_view>

#include "observe/metric_values.hpp"

namespace janus::detail {

/// Only OpenMetrics can carry exemplars. In the classic format, one would fail the whole scrape.
enum class ExpositionFormat : std::uint8_t { classic, open_metrics };

/// Chooses the format for the value of an Accept header. The result is the classic format unless
/// the header names OpenMetrics with a weight that no other text format exceeds.
ExpositionFormat format_accepted_by(std::string_view accept);
/// Returns the value of the Content-Type header for the format.
std::string_view content_type_of(ExpositionFormat format);
/// Returns the text format 0.0.4 of Prometheus, or OpenMetrics 1.0.0.
std::string exposition(std::span<MetricValues const> metrics, ExpositionFormat format);

} // namespace janus::detail
