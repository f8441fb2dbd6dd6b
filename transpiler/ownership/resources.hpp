//! Finds the types whose destruction a program cannot observe. Such a type is *plain*, and only
//! plain values may be released earlier or later than their variables. Pure; any thread.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::ownership {

/// Says which resources, such as files, replies or C++ objects, a value may hold.
enum class Resources : std::uint8_t {
    none,
    of_type_arguments, ///< `janus::is_plain` decides for each instance of the generic code.
    unknown,
};

/// Returns the resources of a type, without relying on the code of any other module.
Resources resources_of(semantics::TypeRef type);
/// Returns whether the type, or at least some instance of it, is plain.
bool may_be_plain(semantics::TypeRef type);
/// Returns whether a part of this list may keep the other elements alive. False for other types.
bool can_share_parts(semantics::TypeRef list);

} // namespace janus::ownership
