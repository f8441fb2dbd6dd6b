#pragma once
// Lets generated code make a `GrainRef` without spelling the protocols of the grain.

#include <utility>

#include <janus/grain.hpp>
#include <janus/grain_ref.hpp>

namespace janus {

/// Returns `grain<T>(parts...)` as a `GrainRef` with all protocols of `T`.
template <class T, class... Parts> GrainRef<detail::MessageOf<T>> grain_ref(Parts&&... parts)
{
    return GrainRef<detail::MessageOf<T>>(janus::grain<T>(std::forward<Parts>(parts)...));
}

} // namespace janus
