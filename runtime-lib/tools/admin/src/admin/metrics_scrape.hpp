#pragma once
// The response to `/metrics`: the runtime's metrics, the program's, and the values that are
// measured only when they are asked for.

#include <string>
#include <string_view>

namespace janus::detail {

class Runtime;

struct MetricsPage {
    std::string body;
    std::string content_type;
};

/// Returns all metrics of the node, in the format that the value of the Accept header prefers. It
/// visits every cell, and needs none of the node's workers. Any thread may call it.
MetricsPage scrape_metrics(Runtime& runtime, std::string_view accept);

} // namespace janus::detail
