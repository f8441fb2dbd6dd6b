//! Prints actors and supervisors: their classes, their traits, and the members that the source file
//! defines in addition to their functions.
#pragma once

#include "lowering/cpp_unit.hpp"

#include <string>

namespace janus::emit {

std::string actor_class_text(lowering::cpp::Actor const& actor);
std::string actor_traits_text(lowering::cpp::Actor const& actor);
/// Returns the traits that the header has for an opaque class.
std::string actor_interface_text(lowering::cpp::Actor const& actor);
/// Returns the explicit instantiation through which the users of an opaque class reach its code.
std::string actor_table_text(lowering::cpp::Actor const& actor);
/// Returns the explicit instantiation for an opaque grain's exposed cases, or an empty string.
std::string api_table_text(lowering::cpp::Actor const& actor);
/// Returns the definition of `run`.
std::string actor_run_text(lowering::cpp::Actor const& actor);
/// Returns the definitions of a workflow's `janus_steps` and of the enum of its positions.
std::string step_table_text(lowering::cpp::Actor const& actor);

std::string supervisor_class_text(lowering::cpp::Supervisor const& supervisor);
std::string supervisor_traits_text(lowering::cpp::Supervisor const& supervisor);
/// Returns the definition of `children`.
std::string supervisor_children_text(lowering::cpp::Supervisor const& supervisor);

} // namespace janus::emit
