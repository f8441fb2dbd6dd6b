#pragma once
// The part that sets a grain's reminders, and fires them between messages. A reminder stays in the
// state until its hook has completed.

#include "activation/part_kind.hpp"

namespace janus::detail {

/// Returns the kind of that part, which the component registers with `add_part_kind`.
PartKind const& reminders_kind();

} // namespace janus::detail
