#include <janus/values/placeholder.hpp>

namespace janus::detail {

thread_local constinit SkippedDefaults skipped_defaults = SkippedDefaults::none;

} // namespace janus::detail
