#pragma once
// The options of members and clients; see `Component`.

#include "node/option_spec.hpp"

namespace janus::detail {

std::vector<OptionSpec> describe_cluster_options(Options& options);
void finish_cluster_options(Options& options, SourceOfOption const& source_of);

} // namespace janus::detail
