#pragma once
// Module-level `var`s belong to a node. A node that is alone in its process uses the C++ variables
// themselves; each further one has copies, which begin with the values of the program's start.

#include <initializer_list>
#include <type_traits>

namespace janus {

namespace detail {

struct ModuleVariable {
    void* place;
    void* (*copy)(void const* value) = nullptr; // null: all nodes share it
    void (*destroy)(void* copy) = nullptr;

    template <class T> ModuleVariable(T* variable) : place(variable)
    {
        if constexpr (std::is_copy_constructible_v<T>) {
            copy = [](void const* value) -> void* { return new T(*static_cast<T const*>(value)); };
            destroy = [](void* made) { delete static_cast<T*>(made); };
        }
    }
};

// A function never changes its node, so loops may ask once.
[[gnu::const]] void* place_on_this_node(void* variable) noexcept;

} // namespace detail

// The list of a module's variables, made before `main`.
class ModuleVariables {
public:
    ModuleVariables(std::initializer_list<detail::ModuleVariable> variables);
};

// The variable as the running actor's node has it; outside of any actor, the variable itself.
template <class T> T& node_local(T& variable) noexcept
{
    return *static_cast<T*>(detail::place_on_this_node(&variable));
}

} // namespace janus
