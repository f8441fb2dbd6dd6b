#pragma once
// The part that sets a grain's reminders, and fires them between messages. A reminder stays in the
// state until its hook has completed (decision 100).

#include "activation/part_kind.hpp"

namespace janus::detail {

PartKind const& reminders_kind();

} // namespace janus::detail
