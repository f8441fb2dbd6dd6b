#include "message/observation/actor_name.hpp"

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/actor_traits.hpp>

#include "message/grain_directory.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

std::string name_for_log(Address actor, std::string_view type)
{
    if (actor.is_grain() && actor.cell->runtime->grains != nullptr) {
        try {
            return actor.cell->runtime->grains->text_of(actor.generation);
        } catch (...) {
            // The program's own `to_text` for the key has panicked, so the number must do.
        }
    }
    return fmt::format("{}{}<{}>", shown_name(type), type.empty() ? "" : " ", actor.number);
}

std::string name_for_log(Address actor)
{
    ActorKind const* const kind = actor.cell->kind.load(std::memory_order_relaxed);
    bool const is_there = kind != nullptr && address_of(*actor.cell) == actor;
    return name_for_log(actor, is_there ? kind->name : std::string_view());
}

std::string task_name_for_log(Address owner)
{
    return "a task of " + name_for_log(owner);
}

} // namespace janus::detail
