#pragma once
// The admin port and the exporter of spans each run on a private node, so that they keep working
// while the workers of the observed node are stuck.

#include <janus/options.hpp>

namespace janus::detail {

/// Returns the options of a node that has one worker and stores nothing.
inline Options private_node_options()
{
    Options options;
    options.workers = 1;
    options.store = "memory";
    options.shutdown = milliseconds(100); // an unfinished HTTP request must not delay the exit
    return options;
}

} // namespace janus::detail
