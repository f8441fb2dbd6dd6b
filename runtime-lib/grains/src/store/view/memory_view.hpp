#pragma once
// Carries out view requests on rows in memory, by scanning all rows of the grain type.

#include <map>

#include "store/view/view_request.hpp"

namespace janus::detail {

ViewResult use_view_in_memory(std::map<StoreKey, StoreRow>& rows, ViewRequest const& request);

} // namespace janus::detail
