#pragma once
// Finds the hint of an AskError, which a reply carries beside the encoded error.

#include <janus/values/ask_error.hpp>

namespace janus::detail {

/// Returns null if the case of the error has no hint. `Error` is `AskError`, which may be const.
template <class Error> auto* hint_of(Error& error)
{
    auto* const crashed = get_if<AskError::ActorCrashed>(&error.value);
    auto* const storage = get_if<AskError::StorageFailed>(&error.value);
    return crashed != nullptr   ? &crashed->was_activating.value
           : storage != nullptr ? &storage->is_permanent.value
                                : nullptr;
}

} // namespace janus::detail
