#pragma once
// The runtime never destroys its process-wide objects. Their users can outlast the destructors of
// static variables: a node may itself be a static variable, a reference may outlive its node, and
// some threads keep running while the process exits. A static reference that is initialised with
// `*new` has the same reason.

namespace janus::detail {

/// Returns the one object of type `T`, which the first call constructs. Define `T` in an unnamed
/// namespace, so that each copy of the runtime in a process has its own object.
template <class T> T& never_destroyed()
{
    static T* const object = new T;
    return *object;
}

} // namespace janus::detail
