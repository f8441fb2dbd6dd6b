//! Warns about results that are put into a variable and never looked at; see decision 106.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Reports W0008 for each variable of a type `T ! E` that is never read, and for each result that
/// is overwritten in its own block before it is read. `dropped` includes the values that
/// `owner` drops.
void warn_of_unread_results(Environment& environment, Owner owner,
                            std::span<DroppedValue const> dropped);

} // namespace janus::semantics
