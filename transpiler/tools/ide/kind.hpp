#pragma once

#include <cstdint>

namespace janus::ide {

/// What a name stands for. Editors choose an icon or a colour from it.
enum class Kind : std::uint8_t {
    module,
    type, ///< An alias, an `extern type`, or a built-in type such as `i64`.
    type_parameter,
    structure,
    variants,
    trait,
    impl,
    actor, ///< An actor, a grain or a supervisor.
    function,
    method,
    field, ///< A field of a type, or a state field of an actor.
    case_,
    message_case,
    constant,
    variable,
    parameter,
    keyword,
};

} // namespace janus::ide
