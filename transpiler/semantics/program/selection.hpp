//! Names parts of a checked program, so that a pass can visit only those. Plain values.
#pragma once

#include "semantics/program/walk.hpp"

#include <optional>
#include <variant>
#include <vector>

namespace janus::semantics {

/// A body of an actor that is not a function.
struct Handler {
    /// A `message_body` includes the `after` clause of its `receive`.
    enum class Kind : std::uint8_t { hook, migration, arm, message_body, after };
    Actor* actor = nullptr;
    Kind kind{};
    std::size_t position = 0; ///< Index into the actor's hooks, migrations or arms.
};

/// The code for which a pass computes its results. The pass relies on its earlier results for all
/// other code.
struct Selection {
    /// Selects the whole program.
    Selection(Program& program_) : program(program_) {}

    /// Returns the selected functions, without closures.
    [[nodiscard]] std::vector<Function*> selected_functions() const;

    Program& program;
    std::optional<std::vector<Handler>> handlers; ///< If it is set, only these are selected.
};

/// A declaration that contains code or types. A function of an actor is an owner by itself, and a
/// closure is not.
using Owner = std::variant<Struct*, Variants*, Actor*, Supervisor*, Global*, Function*>;

inline Entity& entity_of(Owner owner)
{
    return *std::visit([](Entity* entity) { return entity; }, owner);
}

/// Returns the owner if it is a `T`, and null otherwise.
template <class T> T* owner_as(Owner owner)
{
    T* const* const found = std::get_if<T*>(&owner);
    return found ? *found : nullptr;
}

/// Visits the top-level expressions and patterns, as `for_each_root` does for a program.
void for_each_root(Handler handler, Visitor& visitor);
void for_each_root(Selection const& selection, Visitor& visitor);
void for_each_root(Owner owner, Visitor& visitor);

} // namespace janus::semantics
