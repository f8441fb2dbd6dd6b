//! Describes the functions and words that the checker implements itself, such as `ask` and
//! `println`. The prelude does not declare them, because no Janus signature could express them.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace janus::ide {

struct Builtin {
    /// What precedes the name.
    enum class After : std::uint8_t {
        nothing,
        any_value,
        number,
        integer_type,
        enum_type,
        array,
        flags,
        error,
        actor_ref,
        grain_ref,
        reply,
        nursery,
        supervisor_ref,
        self,
        self_of_grain,
        actor_name,
        grain_name,
        indexed_grain_name, ///< The name is a prefix, which the name of an indexed field follows.
        supervisor_name,
        void_type,
        cluster,
        log,
    };

    After after{};
    std::string_view name;
    std::string_view signature; ///< What follows the name. No parameter contains a comma.
    std::string_view documentation;
    bool waits = false;
};

[[nodiscard]] std::span<Builtin const> builtins();

/// An annotation, with the words that its arguments may have after a dot.
struct AnnotationWords {
    std::string_view name;
    std::string_view words = {}; ///< Separated by spaces.
};

[[nodiscard]] std::span<AnnotationWords const> annotations();

} // namespace janus::ide
