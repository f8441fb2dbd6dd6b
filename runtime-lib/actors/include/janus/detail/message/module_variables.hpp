#pragma once
// Each node has its own module-level `var`s. The first node in a process uses the C++ variables
// themselves. Every further node gets copies of their initial values.

#include <initializer_list>
#include <type_traits>

namespace janus {

namespace detail {

// The address of one variable, and how to copy the variable for another node.
struct ModuleVariable {
    void* place;
    void* (*copy)(void const* value) = nullptr; // if null, all nodes share the variable
    void (*destroy)(void* copy) = nullptr;

    template <class T> ModuleVariable(T* variable) : place(variable)
    {
        if constexpr (std::is_copy_constructible_v<T>) {
            copy = [](void const* value) -> void* { return new T(*static_cast<T const*>(value)); };
            destroy = [](void* made) { delete static_cast<T*>(made); };
        }
    }
};

// A running function never changes its node, so the compiler may hoist this call out of loops.
[[gnu::const]] void* place_on_this_node(void* variable) noexcept;

} // namespace detail

/// Registers a module's variables. It is constructed before `main`.
class ModuleVariables {
public:
    ModuleVariables(std::initializer_list<detail::ModuleVariable> variables);
};

/// Returns the copy of the variable on the running actor's node, or the variable itself outside
/// actors.
template <class T> T& node_local(T& variable) noexcept
{
    return *static_cast<T*>(detail::place_on_this_node(&variable));
}

} // namespace janus
