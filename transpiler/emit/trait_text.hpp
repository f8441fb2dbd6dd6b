//! Prints traits: the class behind `&dyn Trait`, and the template `Of` that implements this class
//! for any type with the trait's methods.
#pragma once

#include "lowering/cpp_unit.hpp"

#include <string>

namespace janus::emit {

/// Returns the abstract class, with a static function for each method.
std::string trait_text(lowering::cpp::DataType const& trait);
/// Returns the template `Of`, which must follow the declarations of the functions that it calls.
std::string trait_object_text(lowering::cpp::DataType const& trait);

} // namespace janus::emit
